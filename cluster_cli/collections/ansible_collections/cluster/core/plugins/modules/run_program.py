#!/usr/bin/python
"""Run a short Python program in the process of this module."""

import io
import json
import sys
import traceback
from contextlib import redirect_stderr, redirect_stdout

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cluster.core.plugins.module_utils import umask

DOCUMENTATION = r"""
module: run_program
short_description: Run a short Python program without starting another process
description:
  - Gives the same result as piping the program into C(python3 -). It is faster, because starting Python takes
    longer than running a short program.
  - With Mitogen, later tasks run in the same process. So the program must not change the state of the process,
    such as its user, signal handlers or umask. It must also capture the output of the commands that it starts.
  - The program also runs in check mode. Its arguments must then tell it to change nothing.
  - The module never reports a change by itself. Use C(changed_when) or C(output_as_report) for that.
options:
  source: {description: 'The source, usually from the lookup C(cluster.core.program).', type: str, required: true}
  arguments: {description: The command-line arguments., type: list, elements: str, default: []}
  output_as_diff:
    description: Whether to show the output as the task's diff. Use it if the program prints what it changes.
    type: bool
    default: false
  output_as_report:
    description:
      - Whether the output is JSON with C(actions), a list of what happens to services, and C(diff), a text.
      - The task has changed something if either is not empty. C(cluster plan) shows both.
    type: bool
    default: false
author: the cluster maintainers
"""

EXAMPLES = r"""
- name: Compare the node with the requirements
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'hardening.node') }}"
    arguments: [look, "{{ request | to_json }}"]
  register: comparison
"""

RETURN = r"""
rc: {description: The exit code. The task fails unless it is 0., type: int, returned: always}
stdout: {description: 'The output, without its last newline.', type: str, returned: always}
stderr: {description: 'The errors, without their last newline.', type: str, returned: always}
"""


def exit_code(source: str) -> int:
    """Run a program, and return its exit code. Errors are printed, as Python does."""
    try:
        exec(compile(source, "program", "exec", dont_inherit=True), {"__name__": "__main__"})  # noqa: S102
    except SystemExit as stop:
        if stop.code is None or isinstance(stop.code, int):
            return stop.code or 0
        print(stop.code, file=sys.stderr)
        return 1
    except Exception:  # noqa: BLE001
        traceback.print_exc()
        return 1
    return 0


def run(source: str, arguments: list[str]) -> tuple[int, str, str]:
    """Run a program with arguments. Return its exit code, output and errors."""
    output, errors, original_argv = io.StringIO(), io.StringIO(), sys.argv
    sys.argv = ["-", *arguments]
    try:
        with redirect_stdout(output), redirect_stderr(errors):
            code = exit_code(source)
    finally:
        sys.argv = original_argv
    return code, output.getvalue().rstrip("\n"), errors.getvalue().rstrip("\n")


def main() -> None:
    umask.reset()
    module = AnsibleModule(
        argument_spec={
            "source": {"type": "str", "required": True},
            "arguments": {"type": "list", "elements": "str", "default": []},
            "output_as_diff": {"type": "bool", "default": False},
            "output_as_report": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    # Remove the source from the parameters, because Ansible would send it back with the result.
    code, output, errors = run(module.params.pop("source"), module.params["arguments"])
    if code and module.params["output_as_report"]:
        module.fail_json(msg=errors)
    if code:
        module.fail_json(msg=f"the program exited with code {code}", rc=code, stdout=output, stderr=errors)
    if module.params["output_as_report"]:
        report = json.loads(output)
        text = "\n".join(filter(None, [*report["actions"], report["diff"]]))
        module.exit_json(changed=bool(text), stdout=output, actions=report["actions"], diff={"prepared": text})
    diff = {"prepared": output} if module.params["output_as_diff"] else {}
    module.exit_json(changed=False, rc=code, stdout=output, stderr=errors, diff=diff)


if __name__ == "__main__":
    main()
