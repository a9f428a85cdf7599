"""When a node gives up its virtual IPs. The network is simulated; the hanging service is a real process."""

import os
import random
import signal
import socket
import subprocess
import sys
import time

import pytest

from cluster_node.virtual_ips.network import ISOLATED, LOSSY, Network
from cluster_node.virtual_ips.priority import FAULT, LOSSY_ROUNDS, LOWEST, NORMAL, Priority
from cluster_node.virtual_ips.probes import TIMEOUT_ROUNDS, Probe, Prober, parse_target
from cluster_node.virtual_ips.service import HUNG, Service

PEER = ("peer", 1)


class Simulation:
    """A node with one peer. `loss(target)` is the probability that a probe to that target is lost."""

    def __init__(self, servers=5, seed=0):
        self.rng, self.loss, self.sent = random.Random(seed), lambda _: 0, []
        self.servers = [(f"server{number}", 1) for number in range(servers)]
        self.network = Network([PEER], self.servers, self.send)
        self.run(20)

    def send(self, target):
        self.sent.append(target)
        return Probe(target, answered=self.rng.random() >= self.loss(target))

    def run(self, rounds, loss=lambda _: 0):
        self.loss, self.sent = loss, []
        return [self.network.next_round() for _ in range(rounds)]


def test_servers_get_few_probes_while_the_peer_responds():
    world = Simulation()
    assert (set(world.run(500)), world.sent.count(world.servers[0])) == ({""}, 5)


def test_servers_that_never_respond_do_not_make_a_node_isolated():
    world = Simulation()
    world.run(100, lambda target: target != PEER)
    assert set(world.run(300, lambda _: 1)) == {""}


def test_a_dead_peer_is_ignored_and_the_node_stops_probing_servers():
    world = Simulation()
    assert set(world.run(20, lambda target: target == PEER)) == {""}
    assert (set(world.run(50, lambda target: target == PEER)), set(world.sent)) == ({""}, {PEER})


def test_a_node_that_reaches_nothing_is_isolated_until_it_gets_a_reply():
    world = Simulation()
    assert world.run(100, lambda _: 1) == [""] * 4 + [ISOLATED] * 96
    assert world.run(50) == [ISOLATED] + [""] * 49


def test_a_node_is_not_isolated_for_long_while_any_of_many_servers_responds():
    world = Simulation(servers=40)
    assert set(world.run(200, lambda target: target != world.servers[-1])[100:]) == {""}


@pytest.mark.parametrize("rounds", [1, 2, 3])
def test_a_short_interruption_is_ignored(rounds):
    world = Simulation()
    assert set(world.run(rounds, lambda _: 1) + world.run(50)) == {""}


def test_packet_loss_of_this_node_is_noticed_soon():
    rounds_needed = sorted(Simulation(seed=seed).run(100, lambda _: 0.36).index(LOSSY) for seed in range(200))
    assert rounds_needed[100] <= 10
    assert rounds_needed[-1] <= 40


@pytest.mark.parametrize(
    "loss",
    [
        lambda target: 0.36 * (target == PEER),
        lambda target: 0.36 * (target[0] in ("peer", "server0", "server1")),
        lambda _: 0.005,
    ],
    ids=["of the peer", "of the peer and a minority of servers", "slight"],
)
def test_other_packet_loss_is_ignored(loss):
    assert set(Simulation().run(3000, loss)) == {""}


def priority_changes(priority, rounds, network="", service=""):
    return [priority.next_round(network, service) or priority.change for _ in range(rounds)]


def test_a_hang_and_packet_loss_only_lower_the_priority():
    priority = Priority(40, lambda: True)
    assert priority_changes(priority, 2, service=HUNG) + priority_changes(priority, 1) == [LOWEST, LOWEST, NORMAL]
    assert set(priority_changes(priority, 1, LOSSY) + priority_changes(priority, LOSSY_ROUNDS - 1)) == {NORMAL}
    assert (priority.is_lossy, priority.problem) == (True, LOSSY)
    priority_changes(priority, 1)
    assert (priority.is_lossy, priority.problem) == (False, "")


@pytest.mark.parametrize(("confirms", "later"), [(True, FAULT), (False, LOWEST)])
def test_an_isolated_node_can_hold_addresses_again_if_its_load_balancer_reaches_a_server(confirms, later):
    assert priority_changes(Priority(40, lambda: confirms), 100, ISOLATED) == [FAULT] * 39 + [later] * 61


def test_an_open_and_a_closed_port_both_respond():
    prober = Prober()
    with socket.create_server(("127.0.0.1", 0)) as opened, socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        probes = [prober.send(parse_target(f"127.0.0.1:{sock.getsockname()[1]}")) for sock in (opened, closed)]
        time.sleep(0.05)
        prober.collect()
    assert ([probe.answered for probe in probes], prober.waiting) == ([True, True], {})


SERVER = """
import socket, sys
open("/proc/self/comm", "w").write(sys.argv[1])
server = socket.create_server(("127.0.0.1", 0))
print(server.getsockname()[1], flush=True)
while True:
    sys.argv[2] == "busy" or server.accept()[0].close()
"""


@pytest.mark.parametrize(("state", "last"), [("works", ""), ("busy", ""), ("stopped", HUNG), ("ended", "")])
def test_a_service_counts_as_hung_only_if_it_sleeps_and_does_not_respond(state, last):
    name = f"service{os.getpid()}"
    with subprocess.Popen([sys.executable, "-c", SERVER, name, state], stdout=subprocess.PIPE) as process:
        service = Service(name, ("127.0.0.1", int(process.stdout.readline())))
        if state in ("stopped", "ended"):
            process.send_signal(signal.SIGSTOP if state == "stopped" else signal.SIGKILL)
            os.waitid(os.P_PID, process.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)
        results = [service.next_round() for _ in range(TIMEOUT_ROUNDS + 2) if not time.sleep(0.02)]
        process.kill()
    for connection in service.waiting:
        connection.close()
    assert results[-1] == last
