import asyncio
import sys

from mcp import Client, StdioServerParameters


def test_every_tool_answers(tmp_path):
    words = ["-m", "pcmklog", "serve", "sample_logs/lab/y01_config_typo", "--redact", "--map", str(tmp_path / "map")]
    texts = {"explain": {"text": "ORD101"}, "check_notes": {"text": 'Evidence: none:1 "x"'}}

    async def call_tools():
        async with Client(StdioServerParameters(command=sys.executable, args=words)) as client:
            return [await client.call_tool(t.name, texts.get(t.name, {})) for t in (await client.list_tools()).tools]

    answers = asyncio.run(call_tools())
    assert not [one.content for one in answers if one.is_error]
    assert "not verified" in answers[-1].content[0].text
