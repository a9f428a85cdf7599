"""Check that no other program listens on a service's ports."""

from __future__ import annotations

import shlex
from collections.abc import Iterable

DOCUMENTATION = """
name: port_check
author: the cluster maintainers
short_description: Return shell code that exits with an error if another program uses one of the ports
description:
  - The code is meant for a script that checks a configuration as root. It needs C(ss).
  - A program that listens only on IPv6, or only on another address, is not a conflict.
options:
  _input:
    description: The TCP ports that the service needs, as C(ADDRESS:PORT). The address C(*) means all addresses.
    type: list
    elements: str
    required: true
  program: {description: 'The process name of the service itself.', type: str, required: true}
"""

EXAMPLES = """
check: |
  {{ ['*:80', '192.0.2.10:8404'] | cluster.core.port_check('haproxy') }}
  haproxy -c -f /etc/haproxy/haproxy.cfg
"""

RETURN = """
_value: {description: 'Lines for a shell script.', type: str}
"""

FUNCTIONS = r"""other_listeners() { # PROGRAM PORT
    ss --no-header --listening --tcp --numeric --processes "sport = :$2" | grep -vF "\"$1\""
}

require_free_port() { # PROGRAM ADDRESS PORT
    # Look twice, because ss cannot name a process that systemd starts during the first look.
    [ -n "$(other_listeners "$1" "$3")" ] || return 0
    other_listeners "$1" "$3" |
        while read -r _ _ _ at _ who; do
            case $2/${at%:*} in
            '*/['*) ;; # the other program listens only on IPv6
            '*'/* | */0.0.0.0 | */'*' | "$2/$2")
                echo "port $3 is taken on this node by ${who:-another program}" >&2
                exit 1
                ;;
            esac
        done || exit 1
}"""


def port_check(binds: Iterable[str], program: str) -> str:
    """Return the shell functions, followed by one call for each ADDRESS:PORT."""
    calls = [shlex.join(["require_free_port", program, *bind.rsplit(":", 1)]) for bind in binds]
    return "\n".join([FUNCTIONS, *calls])


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, object]:
        """Return the filters by name."""
        return {"port_check": port_check}
