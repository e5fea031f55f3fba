"""The address of a service is on a network that its node has lost.

## What it finds
An address resource that runs when the logs end, on an interface without carrier: by the saved output of `ip address`,
or by the kernel's last line about it. Also one in the network of a Corosync link that is still down while another link
keeps the membership, unless the bundle shows that the fault is at the other end.

## Why it matters
Clients do not reach the service, although the cluster shows it as started. The monitor of an address only checks that
it is configured. Without a connectivity check nothing moves the service.

## What to do
1. [changes] Repair the link of <interface> on <node>. Check its cable, switch port or virtual network.
   [goal: work-on-node] <service> runs on another node until the link is repaired.
"""

from collections.abc import Iterator

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.state.resources.cut_off import EITHER_END, find_cut_off_addresses
from pcmklog.store import Store
from pcmklog.words import clock

UNWATCHED = ". No ping or ethmonitor resource checks connectivity, so the cluster sees no reason to move the service"


@rule("MEM415", "service-cut-off", "error")
def service_cut_off(store: Store) -> Iterator[Finding]:
    """Report the addresses whose network is down when the logs end."""
    for one in find_cut_off_addresses(store):
        node, link = one.run.node, one.link
        since = f" since {clock(one.since)}" if one.since else ""
        if one.interface:
            title = f"Clients cannot reach {one.service} on {node}{since}: {one.interface} has no carrier."
        else:
            title = f"Clients may not reach {one.service} on {node}{since}: the network of its address is down."
        also = (
            f"Corosync's link {link.link} in that network is down, and another link maintains the membership"
            if link
            else ""
        )
        yield Finding(
            node,
            title,
            at=one.since,
            evidence=(*one.proofs, *filter(None, [one.run.since_event])),
            variant="" if one.interface else EITHER_END,
            extra={
                "service": one.service,
                "address": one.address,
                "state": (f". {also}" if link else "") + ("" if one.is_watched else UNWATCHED),
                **({"interface": one.interface} if one.interface else {}),
            },
            resources=(one.run.resource,),
        )
