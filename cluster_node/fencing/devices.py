"""Call the fence agents without Pacemaker. Usage: fencing [NODE DEVICE...]

Without arguments, ask each device whether the other members have power, and print a line for each answer. Exit
with code 1 if a device does not answer, or cannot be right.

With arguments, cut the power of NODE with these devices, and restore it. A drill does this.
"""

import json
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from cluster_node.base.commands import command_output

FOLDER = Path("/etc/cluster/fencing")
PACEMAKER_SECRETS = Path("/var/lib/pacemaker/lrm/secrets")
AGENTS = Path("/usr/sbin")
ON, OFF, TIMED_OUT, MISSING = 0, 2, 124, 127  # exit codes of an agent
SECONDS, SWITCH_SECONDS = 30, 360
REFUSAL_SECONDS = 12  # a call that fails later than this has waited for an answer
AT_ONCE = 8
WITHOUT_STATE = ("fence_heuristics_ping", "fence_dummy")  # their `status` asks no device
Device = dict[str, Any]  # an item of the variable `fencing_devices`


def secret_params(device: Device) -> dict[str, str]:
    """Return the parameters that Pacemaker reads from its own files."""
    files = {name: PACEMAKER_SECRETS / device["id"] / name for name in device["secrets"]}
    return {name: file.read_text().rstrip() for name, file in files.items() if file.exists()}


def call(device: Device, seconds: int = SECONDS, /, **params: str) -> tuple[int, str]:
    """Call an agent as Pacemaker does, with the parameters on its standard input. Return its code and errors."""
    secrets = secret_params(device)
    lines = "".join(f"{name}={value}\n" for name, value in {**device["params"], **secrets, **params}.items())
    try:
        result = subprocess.run(
            [AGENTS / device["agent"]],
            input=lines,
            capture_output=True,
            text=True,
            errors="replace",
            timeout=seconds,
        )
    except subprocess.TimeoutExpired:
        return TIMED_OUT, f"no answer within {seconds} s"
    except OSError as error:
        return MISSING, str(error)
    passwords = (FOLDER / "passwords" / name for name in device["files"])
    errors = result.stderr
    for value in (*secrets.values(), *(file.read_text().strip() for file in passwords if file.exists())):
        errors = errors.replace(value, "********") if value else errors
    return result.returncode, errors


def last_error(code: int, errors: str) -> str:
    """Return the last message of an agent that tells something."""
    if "Traceback" in errors:  # fence_redfish answers a refused login like this
        return "the agent got an answer that it did not expect"
    lines = [line.split("ERROR: ")[-1].strip() for line in errors.splitlines() if line.strip()]
    return next((line for line in reversed(lines) if not line.startswith("Please use")), f"exit code {code}")


def explanation(device: Device, plug: str, code: int, errors: str, seconds: float) -> str:
    """Return why an agent may have failed. Its own message about a wrong password speaks only of the plug."""
    said = last_error(code, errors)
    names = " or ".join((*device["files"], *device["secrets"].values()))
    if "CERTIFICATE_VERIFY_FAILED" in errors:
        return "its certificate is not trusted here: install the issuer's, or set the option `ssl_insecure: 1`"
    if code in (TIMED_OUT, MISSING) or not names:
        return said
    password = f"the password may be wrong (the secret {names}), or the user"
    if "ipmitool_path" not in device["params"]:
        return f"{said}; if the device is reachable, {password}"
    # Only a controller that answers gets as far as the key exchange, RAKP. This agent never sees the password.
    if seconds < REFUSAL_SECONDS and "RAKP" in call(device, action="status", plug=plug, verbose_level="2")[1]:
        return f"the controller answers, but refuses the login: {password}"
    return "the controller does not answer: check its address, that IPMI over LAN is on, and the option `cipher`"


def ask(device: Device, node: str, running: list[str]) -> tuple[bool, str]:
    """Return whether a device's answer about a node is good, and the answer in words."""
    plug, start = device["plugs"][node], time.monotonic()
    code, errors = call(device, action="status", plug=plug)
    knows_state = "Unrecognised action" not in errors and device["agent"] not in WITHOUT_STATE
    if "Unrecognised action" in errors:  # some agents, such as fence_kdump, know no state
        code, errors = call(device, action="monitor")
    if code == ON and not knows_state:
        return True, f"answers, but cannot tell whether {node} has power"
    if code == OFF and node in running:
        return False, f"says that {node} is off, but it runs: the address or plug may be another machine's"
    if code in (ON, OFF):
        return True, f"{node} is {'on' if code == ON else 'off'}"
    return False, f"cannot fence {node}: {explanation(device, plug, code, errors, time.monotonic() - start)}"


def questions(settings: dict[str, Any]) -> list[tuple[Device, str]]:
    """Return the devices and nodes to ask about. Each member starts elsewhere: a controller has few sessions."""
    members, place = settings["members"], settings["members"].index(settings["node"])
    others = members[place + 1 :] + members[:place]
    return [(device, node) for node in others for device in settings["devices"] if node in device["plugs"]]


def reset(settings: dict[str, Any], node: str, names: list[str]) -> int:
    """Reset a node as a fencing level does: if it has several devices, all are off before the first is on."""
    level, failures = [device for device in settings["devices"] if device["id"] in names], []
    if len(level) != len(names) or not level or any(node not in device["plugs"] for device in level):
        sys.exit(f"not all of these are devices of {node}: {' '.join(names)}")
    for action in ("reboot",) if len(level) == 1 else ("off", "on"):
        for device in level:
            code, errors = call(device, SWITCH_SECONDS, action=action, plug=device["plugs"][node])
            if code:
                failures.append(f"{device['id']}: {action} failed: {last_error(code, errors)}")
    print("; ".join(failures), file=sys.stderr)
    return 1 if failures else 0


def main() -> int:
    """Ask all devices and print their answers, or reset a node."""
    settings = json.loads((FOLDER / "node.json").read_text())
    if sys.argv[1:]:
        return reset(settings, sys.argv[1], sys.argv[2:])
    asked = questions(settings)
    running = command_output("crm_node", "--partition", seconds=SECONDS).split()
    with ThreadPoolExecutor(AT_ONCE) as pool:
        answers = list(pool.map(lambda question: ask(question[0], question[1], running), asked))
    for (device, _), (is_good, text) in zip(asked, answers, strict=True):
        print(f"{device['id']}: {text}", file=sys.stdout if is_good else sys.stderr)
    return 0 if all(is_good for is_good, _ in answers) else 1
