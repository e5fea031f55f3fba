"""Find the agent whose output a line is, where that is named only further up or in the name of an operation."""

from collections.abc import Iterable, Iterator

from pcmklog.common.lazy_regex import compile_lazily

ANY_AGENT = "any-agent"
"""In the `program` of a symptom: each resource or fence agent.  As a speaker: one whose name is not known."""
OPENING = compile_lazily(
    r"\bOperation \S+ (?:\S+ )?for \S+ \((?:ocf:[\w.-]+|stonith):([\w.-]+)\) returned"  # debug-start
    r'|File "/\S*(?:/resource\.d/[\w.-]+/([\w.-]+)|/(fence_\w+))"'
    r"|[#$] +(?:sudo )?(?:\S*/resource\.d/[\w.-]+/([\w.-]+)|(?:\S*/)?(fence_\w+))"
)
PROMPT = compile_lazily(r"^\S*(?: \S+)? ?[#$] \S")
NAMED = compile_lazily(r"\b(fence_\w+?)(?:_[a-z]+_\d+(?:of\d+)?)?\[\d+\]|/resource\.d/[\w.-]+/([\w.-]+):")
FAILED_ACTION = compile_lazily(r"exitreason=|\bon \S+ (?:returned '|could not be executed)")
UNNAMED = compile_lazily(
    r"_(?:start|stop|monitor|promote|demote|notify|meta-data|validate-all)_\d+\b|ocf-exit-reason:"
    r"|\bRA output: |^ *> +std(?:err|out): "
)


def name_speaker(text: str) -> str:
    """Return the agent that one line is from by itself; empty if it is from none."""
    if found := NAMED.search(text):
        return found[found.lastindex or 0]
    return ANY_AGENT if UNNAMED.search(text) or FAILED_ACTION.search(text) else ""


def list_speakers(lines: Iterable[str]) -> Iterator[str]:
    """Yield the agent of each line of a paste: a heading, a traceback or a command names it up to the next prompt.

    >>> [*list_speakers(["# fence_aws -o list", "NameError: boto3", "# ls", "a"])]
    ['fence_aws', 'fence_aws', '', '']
    """
    current = ""
    for text in lines:
        if found := OPENING.search(text):
            current = found[found.lastindex or 0]
        elif PROMPT.match(text):
            current = ""
        own = name_speaker(text)
        yield (current or own) if own in ("", ANY_AGENT) else own
