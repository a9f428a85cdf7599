"""Refuse a run that would take over another Ceph, or stop daemons that this one needs."""

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.precheck import NodeOutputs, Precheck, ValidSecrets
from cluster_cli.services.ceph.secrets import FSID
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.ceph_nodes import all_nodes, image_users
from cluster_cli.topology.model import Topology
from cluster_node.ceph.tools import image_unit

UNCHANGED = "nothing was changed"


def check(topology: Topology, answers: NodeOutputs, secrets: ValidSecrets) -> None:
    """Raise ClusterError if the run would do harm."""
    if not (ceph := topology.ceph):
        return
    for node, answer in answers.items():
        if node in all_nodes(topology) and answer["is_foreign"]:
            raise ClusterError(
                f"{node} belongs to another Ceph cluster",
                why=f"it has /etc/ceph/ceph.conf, which `cluster` did not write; {UNCHANGED}",
                hint="use another machine, or take this one out of that cluster, and move the file away",
            )
        if node in all_nodes(topology) and answer["fsid"] not in ("", *secrets.get(FSID, ())):
            raise ClusterError(
                f"{node} has the data of a Ceph cluster whose secrets are not here",
                why=f"its ID is {answer['fsid']}, which is not the secret {FSID}; {UNCHANGED}",
                hint="put that cluster's secrets.yml back, or move /var/lib/cluster-ceph away to start anew",
            )
        if answer["runs_osds"] and node not in ceph.osds:
            raise ClusterError(
                f"{node} has left `ceph.osds`, but still stores data",
                why=f"its OSDs would stop before their data has moved; {UNCHANGED}",
                hint=f"put it back, then: cluster node remove {node}, or cluster disk remove {node} DISK",
            )
        for image in answer["images"]:
            if not answer["is_foreign"] and node not in image_users(topology).get(image, (node,)):
                raise ClusterError(
                    f"{node} still uses the image {image}",
                    why=f"a second node would destroy its file system; {UNCHANGED}",
                    hint=f"on {node}, run `systemctl disable --now` for its mount unit, if it has one, and: "
                    f"systemctl stop {image_unit(image)}",
                )
        address = answer["monitor_address"]
        if (
            answer["runs_monitor"]
            and node in ceph.monitors
            and address != address_texts(topology, "storage")[node]
        ):
            raise ClusterError(
                f"the monitor on {node} cannot change its address",
                why=f"the cluster knows it at {address}; {UNCHANGED}",
                hint=f"restore the address and `networks.storage`; for a new machine: cluster node replace {node}",
            )
    running = [node for node, answer in answers.items() if answer["runs_monitor"]]
    leaving = [node for node in running if node not in ceph.monitors]
    if leaving and len(running) <= 2 * len(leaving):
        raise ClusterError(
            f"Ceph would lose its quorum without {' and '.join(leaving)}",
            why=f"too few of the other monitors run; {UNCHANGED}",
            hint="put them back into `ceph.monitors`, run `cluster up`, and then remove one at a time",
        )


PRECHECK = Precheck("ceph.existing", lambda _topology, _node: [], check)
