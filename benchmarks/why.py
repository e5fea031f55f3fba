"""python -m benchmarks.why: `pcmklog why` on a large CIB and on many scheduler inputs, against a sample's analysis.

With `commands` it measures only `check` and `analyze` on a large CIB, against `why`.
"""

import bz2
import sys
import tempfile
from pathlib import Path

from benchmarks.measure import PYTHON, paired, show_pair

SAMPLE = Path(__file__).parent.parent / "sample_logs/bundles/corosync3-killed-and-fenced.tar.gz"
RESOURCES, NODES, INPUTS, GROUP_SIZE = 2000, 32, 2000, 4
COMPARED_NODES = 16
NOW = 1_790_000_000
UUID = "366c7355-bbaf-4de0-bf3a-2cf390287f00"


def write_entry(resource: str, node: str, action: str, interval: int, rc: int) -> str:
    """Return an lrm_rsc_op with the attributes that Pacemaker writes."""
    key, call = f"7:4:{rc}:{UUID}", 1 + bool(interval)
    return (
        f'<lrm_rsc_op id="{resource}_last_{interval}" operation_key="{resource}_{action}_{interval}" '
        f'operation="{action}" crm-debug-origin="controld_update_resource_history" crm_feature_set="3.19.0" '
        f'transition-key="{key}" transition-magic="0:{rc};{key}" exit-reason="" on_node="{node}" call-id="{call}" '
        f'rc-code="{rc}" op-status="0" interval="{interval}" last-rc-change="{NOW}" exec-time="12" queue-time="0" '
        'op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>\n'
    )


def write_cib(resources: int, nodes: int, executed: int = NOW) -> str:
    """Return a CIB of groups, each with a ban and after the one before; every node has probed every resource.

    One node is in standby, and the first member of the tenth group from the end is disabled.
    """
    groups, names = resources // GROUP_SIZE, [f"node{n}" for n in range(nodes)]
    disabled = max(groups - 10, 0) * GROUP_SIZE
    parts = [f'<cib epoch="9" admin_epoch="0" have-quorum="1" execution-date="{executed}"><configuration><nodes>\n']
    standby = '<instance_attributes id="s"><nvpair id="s1" name="standby" value="on"/></instance_attributes>'
    parts += [f'<node id="{name}" uname="{name}">{standby * (name == names[-1])}</node>\n' for name in names]
    parts.append('</nodes><resources><primitive id="fence" class="stonith" type="fence_xvm"/>\n')
    for n in range(resources):
        meta = '<meta_attributes id="m"><nvpair id="m1" name="target-role" value="Stopped"/></meta_attributes>'
        parts.append(
            f'<group id="g{n // GROUP_SIZE}">' * (n % GROUP_SIZE == 0)
            + f'<primitive id="r{n}" class="ocf" provider="heartbeat" type="Dummy">{meta * (n == disabled)}'
            + f'<operations><op id="r{n}-m" name="monitor" interval="10s"/></operations></primitive>\n'
            + "</group>" * (n % GROUP_SIZE == GROUP_SIZE - 1)
        )
    parts.append("</resources><constraints>\n")
    for n in range(groups):
        parts.append(f'<rsc_location id="l{n}" rsc="g{n}" node="{names[(n + 1) % (nodes - 1)]}" score="-INFINITY"/>\n')
        parts.append(f'<rsc_order id="o{n}" first="g{n - 1}" then="g{n}"/>\n' * (n > 0))
    parts.append("</constraints></configuration><status>\n")
    for place, name in enumerate(names):
        state = 'in_ccm="true" crmd="online" join="member" expected="member"'
        parts.append(f'<node_state id="{name}" uname="{name}" {state}><lrm id="{name}"><lrm_resources>\n')
        for n in range(resources):
            runs = n < disabled and n // GROUP_SIZE % (nodes - 1) == place
            entries = [("start", 0, 0), ("monitor", 10_000, 0)] if runs else [("monitor", 0, 7)]
            history = "".join(write_entry(f"r{n}", name, *entry) for entry in entries)
            parts.append(f'<lrm_resource id="r{n}" class="ocf" type="Dummy">{history}</lrm_resource>\n')
        parts.append("</lrm_resources></lrm></node_state>\n")
    return "".join(parts) + "</status></cib>\n"


def compare_commands() -> None:
    """Measure `check`, and `analyze` with a short log, each against `why` on the same CIB."""
    pcmklog = [PYTHON, "-m", "pcmklog"]
    with tempfile.TemporaryDirectory() as name:
        cib, log = Path(name, "cib.xml"), Path(name, "messages")
        cib.write_text(write_cib(RESOURCES, COMPARED_NODES))
        log.write_text("2026-09-21T14:10:00+00:00 node0 corosync[40]:   [QUORUM] Members[1]: 1\n")
        size, why = f"{COMPARED_NODES} nodes, {cib.stat().st_size >> 20} MB", [*pcmklog, "why", str(cib)]
        analyze = [*pcmklog, "analyze", str(cib), str(log), "--quiet", "--output", str(Path(name, "report"))]
        show_pair(f"check, {size}", paired([*pcmklog, "check", str(cib)], why), "why")
        show_pair(f"analyze, {size}", paired(analyze, why), "why")


def main() -> None:
    pcmklog = [PYTHON, "-m", "pcmklog"]
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        large, inputs = folder / "cib.xml", folder / "bundle/node0/pengine"
        large.write_text(write_cib(RESOURCES, NODES))
        inputs.mkdir(parents=True)
        for n in range(INPUTS):
            (inputs / f"pe-input-{n}.bz2").write_bytes(bz2.compress(write_cib(8, 3, NOW + n).encode()))
        sample = [*pcmklog, "analyze", str(SAMPLE), "--quiet", "--output", str(folder / "report")]
        size = f"{RESOURCES} resources, {NODES} nodes, {large.stat().st_size >> 20} MB"
        show_pair(size, paired([*pcmklog, "why", str(large), "--format", "json"], sample), "a sample")
        show_pair(f"{INPUTS} inputs", paired([*pcmklog, "why", str(folder / "bundle"), "r1"], sample), "a sample")


if __name__ == "__main__":
    if sys.argv[1:] != ["commands"]:
        main()
    compare_commands()
