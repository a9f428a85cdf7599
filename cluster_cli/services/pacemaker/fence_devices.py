"""Turn the topology's `fencing` into fence devices, with the parameters that their agents get."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace

from cluster_cli.topology.addresses import cluster_addresses, cluster_subnet
from cluster_cli.topology.fencing import Agent, Controller, Controllers, Fencing, Sbd
from cluster_cli.topology.fields import SECOND, url_host
from cluster_cli.topology.model import Topology
from cluster_cli.topology.pacemaker import Pacemaker
from cluster_cli.topology.san import reservation_key

IPMI, REDFISH, SBD, SCSI = "ipmi", "redfish", "sbd", "scsi"  # the names by which `levels` lists these devices
WATCHDOG = "watchdog"  # Pacemaker demands this ID for fencing by sbd without disks
IPMI_AGENTS = tuple(f"fence_{name}" for name in ("ipmilan", "ipmilanplus", "idrac", "imm", "ilo3", "ilo4", "ilo5"))
UNFENCING_AGENTS = ("fence_scsi", "fence_mpath")  # they lock a node out of a disk until it is let in again
GATES = ("fence_heuristics_ping", "fence_dummy")  # they report success although the node keeps running
WITNESSES = ("fence_kdump",)  # they cut nothing off, and succeed only for a node whose kernel has crashed
WITHOUT_POWER_SWITCH = (*UNFENCING_AGENTS, *WITNESSES, *GATES)
SCRIPT_FORMS = {"password": "password", "passwd": "password", "snmp_priv_passwd": "snmp_priv_passwd"}
PASSWORD_FOLDER = "/etc/cluster/fencing/passwords"  # the role `fencing` writes these two folders
IPMITOOL_FOLDER = "/etc/cluster/fencing/ipmitool"
MPATHPERSIST = "/usr/local/lib/cluster/san-mpathpersist"  # the role `san` writes it

LAB_USER, LAB_SECRET = "fence", "lab_controllers"  # the role's ipmitool replaces this name by a secret one
LAB_PORTS = range(62300, 65300)  # above the ports that Linux gives to clients
# The lab's switch answers when it is done, so the agent need not wait. Without its own time limit, the agent
# would wait for ever for a removed node to start, and the fencing would fail.
LAB_OPTIONS = {"cipher": 3, "power_wait": 0, "ipmitool_timeout": 5, "disable_timeout": 0, "power_timeout": 25}


@dataclass(frozen=True)
class Device:
    """A fence device.

    Attributes:
        id: The ID of its resource.
        name: Its name in `levels`, which the controllers of all nodes share.
        plugs: The nodes that it fences, each with the device's name for that node.
        files: The secrets that the agent reads from the files of the role `fencing`.
        secrets: The secrets that Pacemaker passes to the agent, by parameter.
    """

    id: str
    name: str
    agent: str
    plugs: Mapping[str, str]
    params: Mapping[str, object]
    files: tuple[str, ...] = ()
    secrets: Mapping[str, str] = field(default_factory=dict)


def fencing_of(topology: Topology) -> tuple[tuple[str, ...], Fencing]:
    """Return the members and their fencing. Both are empty if the topology has no Pacemaker."""
    return (topology.pacemaker.nodes, topology.pacemaker.fencing) if topology.pacemaker else ((), Fencing())


def devices(topology: Topology) -> list[Device]:
    """Return all fence devices."""
    members, fencing = fencing_of(topology)
    ipmi = lab_controllers(topology) or fencing.ipmi
    return [
        *(controller_devices(IPMI, ipmi, members) if ipmi else ()),
        *(controller_devices(REDFISH, fencing.redfish, members) if fencing.redfish else ()),
        *(agent_device(name, agent) for name, agent in fencing.agents.items()),
        *([sbd_device(fencing.sbd, members)] if fencing.sbd else ()),
        *([scsi_device(topology.pacemaker)] if topology.pacemaker and fencing.scsi else ()),
    ]


def lab_controllers(topology: Topology) -> Controllers | None:
    """Return the controllers that the lab emulates, if any. They listen on the gateway of the lab's network.

    Nothing is taken from the topology's own controllers, so that a lab never switches a real machine off.
    """
    (members, fencing), subnet = fencing_of(topology), cluster_subnet(topology)
    if not (topology.traits.emulates_controllers and fencing.ipmi and subnet and subnet.num_addresses > 1):
        return None
    offsets = {node: int(address) - int(subnet[0]) for node, address in cluster_addresses(topology).items()}
    nodes = {
        node: Controller(address=str(subnet[1]), port=LAB_PORTS[offsets[node] % len(LAB_PORTS)])
        for node in members
        if node in offsets
    }
    return Controllers(nodes=nodes, user=LAB_USER, password=LAB_SECRET, options=dict(LAB_OPTIONS))


def controller_devices(name: str, section: Controllers, members: tuple[str, ...]) -> Iterator[Device]:
    """Yield a device for each member that has a controller."""
    for node in (node for node in members if node in section.nodes):
        own = section.nodes[node]
        params = {
            **({"ip": own.address, "lanplus": 1} if name == IPMI else {"ip": url_host(own.address)}),
            **({"ipport": own.port} if own.port else {}),
            "username": own.user or section.user,
            **section.options,
            **own.options,
        }
        agent = IPMI_AGENTS[0] if name == IPMI else "fence_redfish"
        device = Device(f"fence-{name}-{node}", name, agent, {node: node}, params)
        yield with_secrets(device, {"password": own.password or section.password or ""})


def agent_device(name: str, agent: Agent) -> Device:
    """Return the device of an entry in `agents`."""
    plugs = {node: agent.plugs.get(node, node) for node in agent.nodes or agent.plugs}
    return with_secrets(Device(f"fence-{name}", name, agent.agent, plugs, agent.options), agent.secrets)


def with_secrets(device: Device, secrets: Mapping[str, str]) -> Device:
    """Return the device with parameters that lead to its secrets, which are given by parameter.

    The IPMI agents would put a password among ipmitool's arguments. They get none, and call a script instead,
    which makes ipmitool read it from a file.
    """
    in_files = {parameter: secret for parameter, secret in secrets.items() if parameter in SCRIPT_FORMS}
    params = dict(device.params)
    for parameter, secret in in_files.items():
        if device.agent in IPMI_AGENTS:
            params["ipmitool_path"] = f"{IPMITOOL_FOLDER}/{secret}"
        else:
            params[f"{SCRIPT_FORMS[parameter]}_script"] = f"/bin/cat {PASSWORD_FOLDER}/{secret}"
    others = {parameter: secret for parameter, secret in secrets.items() if parameter not in in_files}
    return replace(device, params=params, files=tuple(in_files.values()), secrets=others)


def scsi_device(pacemaker: Pacemaker) -> Device:
    """Return the device that removes a member's key from the groups' LUNs, which then refuse its writes."""
    keys = {node: reservation_key(node) for node in pacemaker.nodes}
    params = {"devices": ",".join(sorted({*pacemaker.lun_devices.values()})), "mpathpersist_path": MPATHPERSIST}
    return Device("fence-scsi", SCSI, "fence_mpath", keys, params)


def sbd_seconds(sbd: Sbd) -> int:
    """Return the watchdog's timeout in whole seconds. sbd(8) advises the other nodes to wait twice as long."""
    return -(-sbd.timeout // SECOND)


def sbd_device(sbd: Sbd, members: tuple[str, ...]) -> Device:
    """Return the device that writes to sbd's disks, or the one that only waits for the watchdog."""
    plugs = {node: node for node in members}
    if not sbd.disks:
        return Device(WATCHDOG, SBD, "fence_watchdog", plugs, {})
    limit = 2 * sbd_seconds(sbd) + 60
    limits = dict.fromkeys(("power_timeout", "pcmk_reboot_timeout", "pcmk_off_timeout"), limit)
    return Device("fence-sbd", SBD, "fence_sbd", plugs, {"devices": ",".join(sbd.disks), **limits})
