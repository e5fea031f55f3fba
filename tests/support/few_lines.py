"""Analyse a few pasted lines and list what is found."""

from tests.support.reports import analyze_briefly


def cases(table):
    return [case.splitlines() for case in table.strip().split("\n\n")]


def told(folder, pastes):
    """Code and node of the faults in each paste; all are analysed at once, each on its own node and an hour apart."""
    for at, lines in enumerate(pastes):
        (folder / f"node{at}").mkdir()
        text = "".join(f"Nov  2 {at:02}:00:05 node{at} {line}\n" for line in lines)
        (folder / f"node{at}" / "messages").write_text(text.replace("{me}", f"node{at}"))
    found = [set() for _ in pastes]
    for one in analyze_briefly([folder], jobs=1)["findings"]:
        for proof in one["evidence"] if one["severity"] != "info" and not one["code"].startswith("LOG") else ():
            me = proof["file"].split("/")[-2]
            found[int(me.removeprefix("node"))].add(f"{one['code']} {'me' if one['node'] == me else one['node']}")
    return found


def titles(folder, *lines):
    log = folder / "copied.txt"
    log.write_text("".join(f"Nov  2 10:00:05 web-1 {line}\n" for line in lines))
    found = analyze_briefly([log], jobs=1)["findings"]
    return {one["code"]: one["title"] for one in found if not one["code"].startswith("LOG")}
