"""Define the `cluster` command, which loads subcommands by name and prints the errors that they raise."""

import gc
import importlib
import io
import json
import os
import shlex
import sys
from typing import TYPE_CHECKING

import click

from cluster_cli import __version__
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.commands.closed_pipe import ignore_closed_stdout
from cluster_cli.commands.colour import paint
from cluster_cli.commands.corrected_line import corrected_line
from cluster_cli.commands.on_runner import ARGUMENTS_KEY, with_runners
from cluster_cli.commands.session import Session
from cluster_cli.commands.suggestions import add_cluster_option
from cluster_cli.commands.verbs import GROUPS, VERBS

if TYPE_CHECKING:
    from cluster_cli.base.caller import Caller

COMMAND_KEY = f"{__name__}.command"  # in `context.meta`: the command line as the user gave it


class Commands(click.Group):
    """The group of all subcommands. Each is defined in commands/<verb>.py, which is imported only when needed."""

    def list_commands(self, ctx: click.Context) -> list[str]:  # noqa: ARG002
        return list(VERBS)

    def get_command(self, ctx: click.Context, cmd_name: str) -> click.Command | None:  # noqa: ARG002
        if cmd_name not in VERBS:
            return None
        module = importlib.import_module(f"cluster_cli.commands.{cmd_name}")
        command: click.Command = module.command
        return with_runners(cmd_name, command)

    def format_commands(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        width = max(map(len, VERBS))  # use the same width in all groups, so that the descriptions line up
        for group, verbs in GROUPS.items():
            commands = [(verb, self.get_command(ctx, verb)) for verb in verbs]
            with formatter.section(group):
                formatter.write_dl(
                    [(verb.ljust(width), command.get_short_help_str()) for verb, command in commands if command]
                )

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        ctx.meta[COMMAND_KEY] = shlex.join(["cluster", *args])
        ctx.meta[ARGUMENTS_KEY] = list(args)
        return super().parse_args(ctx, args)

    def invoke(self, ctx: click.Context) -> object:
        with ignore_closed_stdout():
            return super().invoke(ctx)
        return Exit.OK

    def resolve_command(
        self, ctx: click.Context, args: list[str]
    ) -> tuple[str | None, click.Command | None, list[str]]:
        try:
            return super().resolve_command(ctx, args)
        except click.UsageError as error:
            from difflib import get_close_matches

            similar = get_close_matches(args[0][:80], VERBS, n=1)
            hint = f'did you mean "{similar[0]}"?' if similar else "see: cluster --help"
            raise click.UsageError(f"{error.message.rstrip('.')}; {hint}", ctx) from None


@click.command(cls=Commands, context_settings={"help_option_names": ["-h", "--help"], "max_content_width": 100})
@click.version_option(__version__, prog_name="cluster")
@click.option("--debug", is_flag=True, help="Show tracebacks, and keep Ansible's output in the run's directory.")
@click.pass_context
def cluster(context: click.Context, debug: bool) -> None:
    """Set up and maintain a high-availability cluster from one topology file.

    CLUSTER is a topology file, or a directory that contains a topology.yml.
    If there is no such path, it is the name of a cluster in `cluster list`.
    To tell a command which cluster to use, write `-C CLUSTER` after the
    command. If a command takes no other argument, you can omit `-C`, as in
    `cluster status shop`. If you name no cluster, the first of these that
    exists is used: $CLUSTER_TOPOLOGY, ./topology.yml,
    ./inventories/lab/topology.yml.

    \b
    To try a first cluster in containers on this machine:
      cluster init shop --template lab    create a topology file
      cluster up shop                     create the cluster, and test it
      cluster status shop                 show its state
      cluster down shop                   remove it
    """
    from cluster_cli.base.caller import Caller, called_by
    from cluster_cli.commands.show.terminal import Terminal

    context.obj.debug = debug
    terminal = Terminal(context.obj)
    context.call_on_close(terminal.close_display)  # for a run that could not report its end
    caller = context.obj.remote or Caller(terminal, terminal.ask, context.meta[COMMAND_KEY])
    context.with_resource(called_by(caller))


def main(arguments: list[str] | None = None, remote: "Caller | None" = None) -> None:
    """Run the command line, and exit with one of the codes in docs/reference/exit-codes.md."""
    session, args = Session(remote=remote), sys.argv[1:] if arguments is None else arguments
    os.environ.setdefault("PYDANTIC_DISABLE_PLUGINS", "__all__")  # stops pydantic's slow search for plugins
    gc.set_threshold(100_000)  # collect garbage rarely, because most objects come from imports and stay in use
    if isinstance(sys.stdout, io.TextIOWrapper) and sys.stdout.errors == "strict":
        sys.stdout.reconfigure(errors="backslashreplace")  # names from nodes may hold bytes that are not UTF-8
    try:
        code = cluster.main(args, prog_name="cluster", standalone_mode=False, obj=session)
    except click.exceptions.Abort:
        code = Exit.INTERRUPTED
    except click.ClickException as error:
        error.show()
        if line := corrected_line(cluster, args):
            click.echo(f"Type: {line}", err=True)
        code = Exit.USAGE
    except ClusterError as error:
        if error.code == Exit.USAGE and (line := corrected_line(cluster, args)):
            error.hint = "; ".join(filter(None, (error.hint, f"if that is the cluster, type: {line}")))
        code = print_error(error, session)
    except KeyboardInterrupt:
        code = print_error(
            ClusterError("interrupted", hint="run the same command again", code=Exit.INTERRUPTED),
            session,
        )
    except BrokenPipeError:
        sys.stderr.close()
        code = Exit.OK
    except Exception as error:
        if session.debug:
            raise
        code = print_error(internal_error(error), session)
    gc.freeze()  # skip garbage collection, because the process is about to exit
    sys.exit(int(code or 0))


def print_error(error: ClusterError, session: Session) -> Exit:
    """Print an error to stderr. With JSON output, also print it as JSON to stdout. Return the exit code."""
    error.hint = add_cluster_option(error.hint, session.cluster)
    headline = paint("error: ", fg="red", bold=True) + error.what
    click.echo(str(error).replace(error.what, headline, 1), err=True)  # the headline is not always the first line
    if session.json:
        parts = {"what": error.what, "where": error.where, "why": error.why, "next": error.hint}
        click.echo(json.dumps({"schema_version": 1, "error": {**parts, "code": int(error.code)}}))
    return error.code


def internal_error(error: Exception) -> ClusterError:
    """Wrap an unexpected exception, which indicates a bug in this program, in a ClusterError."""
    return ClusterError(
        "internal error",
        why=f"{type(error).__name__}: {error}",
        hint="this is a bug; please report it with the output of: cluster --debug ...",
    )


if __name__ == "__main__":
    main()
