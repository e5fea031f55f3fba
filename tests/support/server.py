"""A conversation with the real server process."""

import asyncio
import os
import sys

from tests.support.paths import ROOT


def talk(conversation, *arguments):
    from mcp import Client, StdioServerParameters  # noqa: PLC0415 - a second that only one worker needs to spend

    async def connect():
        words = ["-m", "pcmklog", "serve", *map(str, arguments)]
        server = StdioServerParameters(command=sys.executable, args=words, cwd=ROOT, env={**os.environ})
        async with asyncio.timeout(120), Client(server) as client:
            return await conversation(client)

    return asyncio.run(connect())
