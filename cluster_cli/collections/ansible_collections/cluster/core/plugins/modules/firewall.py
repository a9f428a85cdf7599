#!/usr/bin/python
"""Load the firewall rules of a node, and roll them back if they block the control machine."""

import ipaddress
import os
from collections.abc import Mapping, Sequence
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cluster.core.plugins.module_utils import (
    docker_bridges,
    firewall_rollback,
    ledger,
    open_connections,
    other_firewalls,
    rollback_timer,
    text_files,
    umask,
)
from ansible_collections.cluster.core.plugins.module_utils.other_firewalls import OtherFirewalls
from ansible_collections.cluster.core.plugins.module_utils.ssh_connection import client_connection
from ansible_collections.cluster.core.plugins.module_utils.systemctl import unit_log

DOCUMENTATION = r"""
module: firewall
short_description: Load firewall rules, and roll them back if they block the control machine
description:
  - Loads the nftables table C(inet cluster) atomically, now and at boot. Other tables are not changed.
  - Rejects rules that would block new connections from the control machine.
  - A timer on the node restores the previous rules unless the control machine opens a new connection. The action
    plugin of the same name opens that connection. The plugin changes one node first, and then the others.
  - Compares the loaded rules with the wanted ones, so that manual changes are corrected.
  - Opens the same ports in an active ufw or firewalld, or turns these off. The timer also covers these changes.
options:
  state: {description: Whether the table exists., type: str, choices: [present, absent], default: present}
  content: {description: 'The definition of the whole table, as input for nft.', type: str, default: ''}
  unit: {description: The text of the systemd unit that loads the table at boot., type: str, default: ''}
  rules:
    description:
      - The connections that C(content) accepts. Used to check that the control machine keeps access.
      - They are also opened in ufw and firewalld.
    type: list
    elements: dict
    default: []
    suboptions:
      name: {description: Name of the nftables counter of the rule., type: str}
      who: {description: The service that listens on the port., type: str}
      protocol: {description: 'tcp, udp, vrrp or ipip.', type: str}
      port: {description: Destination port., type: int}
      last_port: {description: Last port of a range that begins at C(port)., type: int}
      addresses: {description: 'Destination addresses; all if empty.', type: list, elements: str}
      sources: {description: Networks that may connect., type: list, elements: str}
      limited: {description: Whether the number of new connections per source is limited., type: bool}
  resets: {description: The servers that C(content) answers with a reset., type: list, elements: dict, default: []}
  existing:
    description:
      - What to do with ufw and firewalld.
      - The default is C(open). With C(state=absent), it is C(ignore) for a firewall without rules of the cluster.
    type: str
    choices: ['', open, replace, ignore]
    default: ''
  trust_docker: {description: Whether the table accepts packets from Docker's bridges., type: bool, default: false}
  firewalls_source: {description: Set by the action plugin., type: str, default: ''}
  rollback: {description: Seconds until the previous rules are restored., type: int, default: 30}
  step:
    description: The step to run. Set by the action plugin.
    type: str
    choices: [look, load, confirm, remove]
    default: look
  token: {description: 'For C(step=confirm), the token that C(step=load) returned.', type: str, default: ''}
  caller: {description: Not used here. The action plugin always passes it., type: str, default: ''}
author: the cluster maintainers
"""

EXAMPLES = r"""
- name: Drop connections to undeclared ports
  cluster.core.firewall:
    content: "{{ lookup('cluster.core.template', 'firewall.nft.j2') }}"
    unit: "{{ lookup('cluster.core.template', 'cluster-firewall.service.j2') }}"
    rules: "{{ firewall_rules }}"
"""

RETURN = r"""
action:
  description: The action that is needed, one of none, load, remove.
  type: str
  returned: for C(step=look)
token:
  description: The token that confirms the change.
  type: str
  returned: for C(step=load)
caller:
  description: Addresses and ports of the SSH connection that was used. Empty without SSH.
  type: str
  returned: for C(step=load)
rolled_back:
  description: Whether the change cannot be confirmed, because it is no longer in effect.
  type: bool
  returned: for C(step=confirm), on failure
"""

RULES = "/etc/cluster/firewall.nft"
SERVICE = "cluster-firewall"
UNIT = f"/etc/systemd/system/{SERVICE}.service"
BOOT_LINK = f"/etc/systemd/system/sysinit.target.wants/{SERVICE}.service"
# Debian's nftables.service deletes all tables when it starts, reloads and stops. This drop-in file then loads the
# cluster's table again. Avoid changing the text of the drop-in, because every node would then reload its rules.
DROP_IN = "/etc/systemd/system/nftables.service.d/50-cluster.conf"
DROP_IN_TEXT = f"""# Written by cluster (role firewall): this unit flushes every table, ours comes back after it.
[Service]
ExecStartPost=-/usr/bin/systemctl --no-block try-reload-or-restart {SERVICE}.service
ExecReload=-/usr/bin/systemctl --no-block try-reload-or-restart {SERVICE}.service
ExecStopPost=-/usr/bin/systemctl --no-block try-reload-or-restart {SERVICE}.service
"""
DRAFT_RULES = os.path.join(firewall_rollback.FOLDER, "draft.nft")
RULE_OPTIONS = {
    "name": {"type": "str"},
    "who": {"type": "str"},
    "protocol": {"type": "str"},
    "port": {"type": "int"},
    "last_port": {"type": "int"},
    "addresses": {"type": "list", "elements": "str"},
    "sources": {"type": "list", "elements": "str"},
    "limited": {"type": "bool"},
}


def render_table(module: AnsibleModule, text: str) -> str:
    """Return a table as nft lists it, or an empty string if nft rejects the text.

    The table is loaded in a new network namespace, so it has no effect on the node.
    """
    script = f"nft -f - && nft -s -t list table {' '.join(firewall_rollback.TABLE)}"
    rc, out, err = module.run_command(["unshare", "--net", "sh", "-c", script], data=text)
    return firewall_rollback.normalize_listing(out) if rc == 0 else ""


def needed_action(module: AnsibleModule) -> tuple[str, list[dict[str, Any]]]:
    """Return the action that is needed (none, load or remove) and the diff."""
    if module.params["state"] == "absent":
        return needed_removal_action(module)
    require_access(module)
    wanted, on_disk = module.params["content"], text_files.read(RULES)
    if not module.get_bin_path("nft") and not module.check_mode:
        module.fail_json(msg="the program nft does not exist on this node. Is the package nftables installed?")
    if on_disk != wanted or not module.get_bin_path("nft"):
        return "load", make_diff(RULES, on_disk, wanted)
    before, after = firewall_rollback.loaded_table(module), render_table(module, wanted)
    if before != after or not after:  # `after` is empty if nft rejects the text; `load` then reports the error
        return "load", make_diff("loaded firewall rules", before, after)
    diff = unit_diff(module)
    if firewall_rollback.active_token():
        diff += make_diff("rollback timer", "active, because the rules were not confirmed\n", "")
    return ("load" if diff else "none"), diff


def look(module: AnsibleModule, others: OtherFirewalls) -> tuple[str, list[dict[str, Any]]]:
    """Return the action that is needed and the diff, for the table and for the node's other firewalls."""
    action, diff = needed_action(module)
    changes = others.changes()
    return "load" if changes else action, diff + [change.diff() for change in changes]


def needed_removal_action(module: AnsibleModule) -> tuple[str, list[dict[str, Any]]]:
    """Return the action that is needed (none or remove) and the diff."""
    files = [path for path in (RULES, UNIT, DROP_IN) if os.path.exists(path)]
    diff = [part for path in files for part in make_diff(path, text_files.read(path), "")]
    if table := firewall_rollback.loaded_table(module):
        diff += make_diff("loaded firewall rules", table, "")
    return ("remove" if diff else "none"), diff


def unit_diff(module: AnsibleModule) -> list[dict[str, Any]]:
    """Return the diff of the unit that loads the rules at boot, of its drop-in, and of its state."""
    diff = []
    for path, text in ((UNIT, module.params["unit"]), (DROP_IN, DROP_IN_TEXT)):
        if text_files.read(path) != text:
            diff += make_diff(path, text_files.read(path), text)
    rc, out, err = module.run_command(["systemctl", "is-active", "--quiet", SERVICE])
    if rc != 0 or not os.path.lexists(BOOT_LINK):
        diff += make_diff(f"{SERVICE}.service", "inactive or disabled\n", "active and enabled\n")
    return diff


def make_diff(name: str, before: str, after: str) -> list[dict[str, Any]]:
    """Return the diff for `--diff`."""
    return [{"before_header": name, "after_header": name, "before": before, "after": after}]


def parse_address(text: str) -> ipaddress.IPv4Address | ipaddress.IPv6Address:
    """Return an IP address. An IPv4 address that is mapped into IPv6 is returned as IPv4."""
    address = ipaddress.ip_address(text.partition("%")[0])
    return getattr(address, "ipv4_mapped", None) or address


def covers_tcp_port(rule: Mapping[str, Any], port: str) -> bool:
    """Return whether a rule applies to a TCP port."""
    return rule["protocol"] == "tcp" and rule["port"] <= int(port) <= (rule.get("last_port") or rule["port"])


def rules_accept(rules: Sequence[Mapping[str, Any]], connection: str) -> bool:
    """Return whether the rules accept a new connection from `connection`, a value of SSH_CONNECTION."""
    source, _, target, port = connection.split()
    address, server = parse_address(source), parse_address(target)
    return address.is_loopback or any(
        covers_tcp_port(rule, port)
        and (not rule["addresses"] or str(server) in rule["addresses"])
        and any(address in ipaddress.ip_network(network) for network in rule["sources"])
        for rule in rules
    )


def require_access(module: AnsibleModule) -> None:
    """Fail if the rules would block new connections from the control machine."""
    connection, rules = client_connection(), module.params["rules"]
    if not connection or rules_accept(rules, connection):
        return
    source, _, server, port = connection.split()
    module.fail_json(
        msg="the firewall was not changed, because it would block this control machine, which connects from "
        f"{parse_address(source)} to port {port} of {parse_address(server)}, and no rule accepts that; "
        f"{access_hint(rules, connection)}"
    )


def access_hint(rules: Sequence[Mapping[str, Any]], connection: str) -> str:
    """Return a hint on how to give the control machine access."""
    source, source_port, _, port = connection.split()
    network = ipaddress.ip_network(parse_address(source))
    port_rules = [rule for rule in rules if covers_tcp_port(rule, port)]
    if not port_rules:
        return f"add to the topology: firewall: {{open: [{{port: {port}, sources: [{network}]}}]}}"
    destinations = [address for rule in port_rules for address in rule["addresses"]]
    accepted = [
        address for address in destinations if rules_accept(port_rules, f"{source} {source_port} {address} {port}")
    ]
    if accepted:
        return f"it can connect to {accepted[0]}: set `ssh: {{host: {accepted[0]}}}` for this node in the topology"
    return f"add to the topology: firewall: {{operators: [{network}]}}"


def load(module: AnsibleModule, others: OtherFirewalls) -> dict[str, str]:
    """Load the rules, and start the timer that rolls them back. Return the token and the connection."""
    has_table = module.params["state"] == "present"
    with rollback_timer.locked(firewall_rollback.LOCK):
        if has_table:
            check_table(module)
        changes = others.changes()
        other_firewalls.record(changes)
        with others.reporting("the ports could not be opened"):
            for change in changes:  # this is slow, so it comes before the timer
                change.open_ports()
        commands = [command for change in changes for command in change.trial()[1]]
        token = firewall_rollback.start(module, module.params["rollback"], commands)
        if has_table:
            load_table(module)
        with others.reporting("the previous rules will be restored"):
            for change in changes:
                change.try_closing()
    return {"token": token, "caller": client_connection()}


def check_table(module: AnsibleModule) -> None:
    """Write the draft of the rules. Fail if they would block the control machine, or if nft rejects them."""
    require_access(module)
    text_files.write(DRAFT_RULES, module.params["content"])
    rc, out, err = module.run_command(["nft", "-c", "-f", DRAFT_RULES])
    if rc != 0:
        # The error message refers to the draft file, so keep that file for the user to read.
        error = (err or out).strip()
        module.fail_json(msg=f"{RULES} was not replaced, because nft rejected the new rules: {error}")
    ledger.add("tables", [" ".join(firewall_rollback.TABLE)])


def load_table(module: AnsibleModule) -> None:
    """Load the draft of the rules."""
    is_first_load = not firewall_rollback.loaded_table(module)
    if is_first_load:  # track connections first, because the new rules can reset an untracked connection
        open_connections.track(module)
    rc, out, err = module.run_command(["nft", "-f", DRAFT_RULES])
    if rc != 0:
        firewall_rollback.cancel(module)
        module.fail_json(
            msg=f"cannot load the new rules, so the previous ones stay in effect: {(err or out).strip()}"
        )
    if is_first_load:  # also track the connections that were opened meanwhile
        open_connections.track(module)


def confirm(module: AnsibleModule, others: OtherFirewalls) -> None:
    """Make the loaded rules permanent, and cancel the rollback."""
    has_table = module.params["state"] == "present"
    with rollback_timer.locked(firewall_rollback.LOCK):
        if firewall_rollback.active_token() != module.params["token"]:
            module.fail_json(
                msg="the change can no longer be confirmed: it was rolled back, or another run replaced it",
                rolled_back=True,
            )
        if has_table:
            persist(module)
        firewall_rollback.cancel(module)
        with others.reporting("the new rules are in effect, but the change is not complete"):
            for change in others.changes():
                change.finish()
    if not has_table and needed_removal_action(module)[0] == "remove":
        remove(module)


def persist(module: AnsibleModule) -> None:
    """Write the rules and the unit that loads them at boot, and start the unit.

    On failure, this function restores the previous rules file, and the timer loads the previous rules.
    """
    before = text_files.read(RULES)
    texts = {RULES: module.params["content"], UNIT: module.params["unit"], DROP_IN: DROP_IN_TEXT}
    unit_is_current = os.path.lexists(BOOT_LINK) and all(
        text_files.read(path) == texts[path] for path in (UNIT, DROP_IN)
    )
    for path, text in texts.items():
        os.makedirs(os.path.dirname(path), mode=0o755, exist_ok=True)
        ledger.record_file(path)
        text_files.write(path, text, 0o644)
    ledger.add("services", [SERVICE])
    if not unit_is_current:
        enable_unit()
    needs_reload = not unit_is_current and not systemd_has_read_units(module)
    error = (systemctl(module, "daemon-reload") if needs_reload else "") or systemctl(module, "start", SERVICE)
    if error:
        text_files.write(RULES, before, 0o644)
        module.fail_json(msg=f"{error}. The previous rules will be restored", journal=unit_log(module, SERVICE))


def systemd_has_read_units(module: AnsibleModule) -> bool:
    """Return whether systemd uses the current unit and drop-in, so that a slow daemon-reload is not needed.

    On a new node the result is always true, because systemd reads a unit's files when the unit is first queried.
    """
    properties = "--property=FragmentPath,DropInPaths,NeedDaemonReload"
    rc, out, err = module.run_command(["systemctl", "show", "--value", properties, SERVICE, "nftables.service"])
    return {UNIT, DROP_IN} <= set(out.split()) and "yes" not in out.split()


def enable_unit() -> None:
    """Enable the unit without `systemctl enable`, which would run another daemon-reload."""
    ledger.record_file(BOOT_LINK)
    os.makedirs(os.path.dirname(BOOT_LINK), mode=0o755, exist_ok=True)
    if not os.path.lexists(BOOT_LINK):
        os.symlink(UNIT, BOOT_LINK)


def systemctl(module: AnsibleModule, *args: str) -> str:
    """Run systemctl. Return its error, or an empty string if it succeeds."""
    rc, out, err = module.run_command(["systemctl", *args])
    return f"systemctl {' '.join(args)} failed: {(err or out).strip()}" if rc != 0 else ""


def remove(module: AnsibleModule) -> None:
    """Remove the rules and the unit."""
    with rollback_timer.locked(firewall_rollback.LOCK):
        firewall_rollback.cancel(module)
        error = systemctl(module, "disable", "--now", SERVICE) if os.path.exists(UNIT) else ""
        if not error and firewall_rollback.loaded_table(module):
            rc, out, err = module.run_command(["nft", "delete", "table", *firewall_rollback.TABLE])
            error = f"nft cannot delete the table: {(err or out).strip()}" if rc != 0 else ""
        if error:
            module.fail_json(msg=f"the firewall was not removed: {error}")
        for path in (RULES, UNIT, DROP_IN):
            if os.path.exists(path):
                os.unlink(path)
        if error := systemctl(module, "daemon-reload"):
            module.fail_json(msg=f"the firewall was removed, but {error}")


def main() -> None:
    umask.reset()
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
            "content": {"type": "str", "default": ""},
            "unit": {"type": "str", "default": ""},
            "rules": {"type": "list", "elements": "dict", "default": [], "options": RULE_OPTIONS},
            "resets": {"type": "list", "elements": "dict", "default": []},
            "existing": {"type": "str", "choices": ["", "open", "replace", "ignore"], "default": ""},
            "trust_docker": {"type": "bool", "default": False},
            **other_firewalls.ARGUMENT,
            "rollback": {"type": "int", "default": 30},
            "step": {"type": "str", "choices": ["look", "load", "confirm", "remove"], "default": "look"},
            "token": {"type": "str", "default": ""},
            "caller": {"type": "str", "default": ""},
        },
        supports_check_mode=True,
    )
    step, others = module.params["step"], OtherFirewalls(module)
    if module.params["existing"] == "replace" and module.params["state"] == "absent":
        module.fail_json(msg="ufw and firewalld can be replaced only if the cluster's firewall is enabled")
    if module.params["trust_docker"] and docker_bridges.is_docker_installed():
        interfaces = os.listdir(docker_bridges.SYSFS_NET)
        module.params["content"] = docker_bridges.with_containers(module.params["content"], interfaces)
    if step == "look" or module.check_mode:
        action, diff = look(module, others)
        module.exit_json(changed=False, action=action, diff=diff)
    if step == "load":
        module.exit_json(changed=True, **load(module, others))
    if step == "confirm":
        confirm(module, others)
    else:
        remove(module)
    module.exit_json(changed=True)


if __name__ == "__main__":
    main()
