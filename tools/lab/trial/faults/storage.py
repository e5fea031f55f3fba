"""Faults of disks, paths and file systems, which need guests."""

from functools import partial

from tools.lab.node import Node
from tools.lab.trial.faults.kinds import fault
from tools.lab.trial.plan import Plan, Service
from tools.lab.trial.play import Play

STORAGE_LINKS = (1, 2)
LVM_COMMENT = "sed -i '1i # reviewed in ticket {number}' /etc/lvm/lvm.conf"


def is_on_iscsi(_plan: Plan, service: Service) -> bool:
    """Tell whether a service has the volume group on multipath."""
    return bool(service.volume_group)


def unplug_storage(play: Play, node: Node) -> None:
    """Pull both cables to the array until the repair."""
    for link in STORAGE_LINKS:
        play.repairs.append(partial(node.plug, link))
        node.unplug(link)


@fault("storage", 80, on="guest", fits=is_on_iscsi, decoy=LVM_COMMENT)
def lose_all_paths(play: Play) -> None:
    play.name("iscsi", r"\bpaths?\b", traces=["ping timeout", "remaining active paths: 0"], on=play.active)
    unplug_storage(play, play.active)


@fault("storage", 20, on="guest", fits=is_on_iscsi, decoy="iscsiadm -m session --rescan")
def log_out_of_array(play: Play) -> None:
    play.name("--logoutall", "iscsi.*(log(ged)? ?out|session)")
    play.inject(
        [play.spare], "iscsiadm -m node --logoutall=all", "iscsiadm -m node --loginall=all", "! iscsiadm -m session"
    )
    play.move_service()


@fault("storage", 20, on="guest", fits=is_on_iscsi, decoy=LVM_COMMENT)
def filter_out_disk(play: Play) -> None:
    conf, setting = "/etc/lvm/lvm.conf", play.pick(["filter", "global_filter"])
    play.name(rf"\b{setting}\b")
    command = f"""sed -i '$a devices {{ {setting} = ["a|/dev/ubd|", "r|.*|"] }}' {conf}"""
    play.inject([play.spare], command, f"sed -i /^devices/d {conf}", f"grep ^devices {conf}")
    play.move_service()


@fault("storage", 45, on="guest", decoy="systemd-run --unit index{number} --working-directory /var/tmp sleep 600")
def hold_mount(play: Play) -> None:
    unit, mount = play.pick(["nightly-backup", "virus-scan"]), play.service.mount
    play.name(unit, f"{mount}.*(busy|in use)", f"(held|holds|us(ed|ing)).*{mount}")
    command = f"systemd-run --collect --unit {unit} --working-directory {mount} sleep 3600"
    play.inject([play.active], command, f"systemctl stop {unit}", f"systemctl is-active {unit}")
    play.move_service()


@fault("storage", 35, on="guest", decoy="mount -o remount,nosuid /dev/shm")
def unmount_by_hand(play: Play) -> None:
    command = f"{play.pick(['umount', 'umount -l'])} {play.service.mount}"
    play.name(command, "unmounted")
    play.inject([play.active], command)


@fault("storage", 35, on="guest", decoy="mount -o remount,nosuid /dev/shm")
def remount_read_only(play: Play) -> None:
    play.name("remount,ro", "read-only")
    play.inject([play.active], f"mount -o remount,ro {play.service.mount}")


@fault("storage", 15, on="guest", decoy="crm_resource -r {service.group}-fs --meta -p priority -v {number}")
def mistype_mount_option(play: Play) -> None:
    option, resource = play.pick(["noatiem", "data=orderd"]), f"crm_resource -r {play.service.group}-fs"
    play.name(option)
    play.repairs.append(lambda: play.configure_when_possible(f"{resource} -d options"))
    play.inject([play.spare], f"{resource} -p options -v {option}", check=f"{resource} -g options | grep {option}")
