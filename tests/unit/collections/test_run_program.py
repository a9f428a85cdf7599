"""The module `run_program` gives the same results as a separate Python process."""

import subprocess
import sys

import pytest
from ansible_collections.cluster.core.plugins.modules import run_program

ARGUMENTS = ["look", '{"a": "b c"}']


def in_new_process(source):
    result = subprocess.run([sys.executable, "-", *ARGUMENTS], input=source, capture_output=True, text=True)
    return result.returncode, result.stdout.rstrip("\n"), result.stderr.rstrip("\n")


@pytest.mark.parametrize(
    "ending",
    ["", "sys.exit()", "sys.exit(0)", "sys.exit(3)", "sys.exit('no such timezone')", "print(1, file=sys.stderr)"],
)
def test_exit_code_output_and_errors_are_those_of_python(ending):
    source = f"import sys\nprint(__name__, sys.argv)\n{ending}"
    original_argv = sys.argv
    assert run_program.run(source, ARGUMENTS) == in_new_process(source)
    assert sys.argv is original_argv


@pytest.mark.parametrize(("source", "error"), [("1 / 0", "ZeroDivisionError"), ("(", "SyntaxError")])
def test_an_exception_fails_the_program_and_is_reported(source, error):
    code, _, errors = run_program.run(source, [])
    assert code == 1
    assert errors.splitlines()[-1].startswith(error)
