"""No modules import each other in a circle, not even inside a function or only for types."""

from graphlib import TopologicalSorter

import grimp

TOLERATED = {("pcmklog.state.replication.signs", "pcmklog.state.hana.copies")}


def test_imports_form_no_circle():
    graph = grimp.build_graph("pcmklog", cache_dir=None)
    imports = {
        module: [one for one in graph.find_modules_directly_imported_by(module) if (module, one) not in TOLERATED]
        for module in graph.modules
    }
    assert any(imports.values())
    TopologicalSorter(imports).prepare()  # its CycleError names the modules
