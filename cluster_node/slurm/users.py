"""Create the users of Slurm, and lock former ones. The arguments are `apply` or `look`, and a request."""

import grp
import json
import os
import pwd
import shutil
import sys
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path

from cluster_node.base.commands import command_output, run
from cluster_node.base.errors import RefusedError
from cluster_node.base.waiting import wait_for
from cluster_node.slurm.tools import Row, call

COMMENT, FORMER_COMMENT = "cluster Slurm user", "former cluster Slurm user"
Change = tuple[str, Callable[[], object]]


def create(name: str, uid: int, home: Path) -> None:
    """Create an account and its group. It has no password."""
    if not any(group.gr_name == name for group in grp.getgrall()):
        run("groupadd", f"--gid={uid}", name)
    ids = (f"--uid={uid}", f"--gid={name}")
    run(
        "useradd",
        *ids,
        f"--comment={COMMENT}",
        "--shell=/bin/bash",
        f"--home-dir={home}",
        "--no-create-home",
        name,
    )


def create_home(home: Path, uid: int) -> None:
    """Create a home directory in one step, because other nodes do the same on a share."""
    partial_home = home.with_name(f".{home.name}.{os.uname().nodename}")
    shutil.copytree("/etc/skel", partial_home, dirs_exist_ok=True)
    run("chown", "--recursive", f"{uid}:{uid}", str(partial_home))
    partial_home.chmod(0o700)
    try:
        partial_home.rename(home)
    except OSError:
        if not home.is_dir():
            raise
        shutil.rmtree(partial_home)


def changes(request: Row) -> Iterator[Change]:
    """Yield each needed change, with its description. An account that somebody else made is left as it is."""
    accounts = {account.pw_name: account for account in pwd.getpwall()}
    for name, uid in request["users"].items():
        home, account = Path(request["home"], name), accounts.get(name)
        if not account:
            yield f"create the user {name}", partial(create, name, uid, home)
        elif account.pw_gecos not in (COMMENT, FORMER_COMMENT):
            continue
        elif (account.pw_gecos, account.pw_dir) != (COMMENT, str(home)):
            options = (f"--comment={COMMENT}", "--expiredate=", f"--home={home}")
            yield f"let {name} log in, with the home {home}", partial(run, "usermod", *options, name)
        if request["makes_homes"] and not home.exists():
            yield f"create {home}", partial(create_home, home, uid)
    for name, account in accounts.items():
        if account.pw_gecos == COMMENT and name not in request["users"]:
            yield f"lock the user {name}, and end their processes", partial(lock, account)


def lock(account: pwd.struct_passwd) -> None:
    """Lock an account, and end its processes."""
    name, uid = account.pw_name, str(account.pw_uid)
    run("usermod", "--expiredate=1", name)
    wait_for(
        lambda: not command_output("pkill", "-KILL", "--echo", "-U", uid), 60, f"processes of {name} do not end"
    )
    run("usermod", f"--comment={FORMER_COMMENT}", name)


def former_ids() -> list[str]:
    """Return the IDs of the former users."""
    return sorted(str(account.pw_uid) for account in pwd.getpwall() if account.pw_gecos == FORMER_COMMENT)


def cancel_jobs() -> list[str]:
    """Cancel the jobs of former users, and return their IDs."""
    ids = ",".join(former_ids())
    active = "--states=PENDING,RUNNING,SUSPENDED,CONFIGURING"
    jobs = call("squeue", "--all", "--noheader", active, "--format=%F", f"--users={ids}").split() if ids else []
    if jobs:
        call("scancel", "--quiet", "--cron", *sorted({*jobs}))
    return [f"cancel job {job} of a former user" for job in sorted({*jobs})]


def main() -> None:
    """Print the changes as a report, and make them if asked to."""
    request, applies = json.loads(sys.argv[2]), sys.argv[1] == "apply"
    if applies and request["home_is_mounted"] and not os.path.ismount(request["home"]):
        sys.exit(f"the share for the homes is not mounted at {request['home']}. Next: cluster status")
    needed = list(changes(request))
    try:
        for _, make in needed if applies else ():
            make()
    except (RefusedError, OSError) as error:
        sys.exit(f"the users of Slurm could not be changed: {error}")
    print(json.dumps({"actions": [], "diff": "\n".join(text for text, _ in needed)}))
