"""The processes in the tab Sequences: their ends, their PIDs, and the order of their forks."""

from tests.support.page import render_sample

FORK_FAILS, PLUGIN_FORKS = "daemons/pacemakerd-fork-fails.tar.bz2", "bundles/plugin-v0-with-v1.tar.bz2"


def read_tree(reader, place):
    """Open the list of processes, and return the name and the text of each child on one node."""
    reader.click("#processes > summary")
    items = f"#processes .tree:nth-child({place}) li li"
    return dict(zip(reader.read(f"{items} > .proc"), reader.read(f"{items} > .meta"), strict=True))


def list_bar_titles(reader, name):
    return reader.evaluate(f"[...document.querySelectorAll('#sequence-{name} .chart-bar')].map((bar) => bar.title)")


def test_the_chart_the_steps_and_the_tree_agree_about_a_failed_fork(reader):
    reader.open(render_sample(FORK_FAILS), query="#sequence-s2")
    exited = [title.split(":")[0] for title in list_bar_titles(reader, "s2") if ": Exited" in title]
    assert exited == ["stonith-ng", "attrd"]

    reader.click("#sequence-s2 > details > summary")
    forked = ["cib [49]", "stonith-ng [50]", "lrmd [51]", "attrd [52]", "pengine [53]"]
    assert [*dict.fromkeys(filter(None, reader.read("#sequence-s2 .steps td.d")))] == [
        "corosync [36]",
        "pacemakerd [46]",
        *forked,
    ]

    tree = read_tree(reader, 2)
    assert [*tree] == forked
    assert [name for name, text in tree.items() if "exited" in text] == ["stonith-ng [50]", "attrd [52]"]


def test_forks_of_one_second_are_in_the_order_of_the_log(reader):
    reader.open(render_sample(PLUGIN_FORKS), query="#sequence-s1")
    daemons = ["cib", "stonith-ng", "lrmd", "attrd", "pengine", "crmd"]
    drawn = dict.fromkeys(title.split(":")[0] for title in list_bar_titles(reader, "s1"))
    assert [name for name in drawn if name in daemons] == daemons
    assert [*read_tree(reader, 1)] == [f"{name} [{pid}]" for pid, name in enumerate(daemons, 41)]
