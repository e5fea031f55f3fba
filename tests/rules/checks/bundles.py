"""The files beside a CIB, and the parts of an answer of `check`."""


def corosync(nodes, totem="", quorum=""):
    listed = "".join(f"node {{\nring0_addr: {n}\nnodeid: {i}\n}}\n" for i, n in enumerate(nodes.split(), 1))
    return (
        f"totem {{\nversion: 2\ntoken: 5000\n{totem}\n}}\nnodelist {{\n{listed}}}\n"
        f"quorum {{\nprovider: corosync_votequorum\n{quorum}\n}}\n"
    )


def write(folder, files):
    for name, text in files.items():
        (folder / name).write_text(text)
    return [folder]


def by_status(answer, status):
    return {one["name"]: one for one in answer["clusters"][0]["checks"] if one["status"] == status}


def list_traps(answer, key="traps"):
    """Return the texts of the traps, or of the remarks, by check."""
    return {one["name"]: [trap["text"] for trap in one[key]] for one in answer["clusters"][0]["checks"] if one[key]}


def list_outcomes(answer):
    return {loss["node"]: loss["fencing"]["outcome"] for loss in answer["clusters"][0]["failover"]}
