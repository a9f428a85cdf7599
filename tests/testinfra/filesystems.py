"""Checks of the file systems that the role `mounts` has set up. Each `row` is an item of `mounts_filesystems`."""

WRITE = (
    "file=$(mktemp -p %s .cluster-verify.XXXXXX) && echo written | dd of=$file conv=fsync status=none && "
    "cat $file; rm -f $file"
)


def assert_mounted(host, row):
    """Assert that a file system is mounted from its device, accepts a synced write, and is mounted at boot."""
    directory = row["directory"]
    source = host.check_output("findmnt --noheadings --output SOURCE --mountpoint %s || true", directory)
    assert source, f"{directory} is not mounted"
    assert len({*host.check_output("realpath %s %s", source, row["device"]).split()}) == 1, source
    assert (
        host.check_output('systemctl is-enabled "$(systemd-escape -p --suffix=mount %s)"', directory) == "enabled"
    )
    if "ro" not in row["options"].split(","):
        assert host.check_output(WRITE, directory) == "written"


def assert_units_depend(host, row):
    """Assert that systemd knows which units need a file system."""
    for unit in row["units"]:
        needed = host.check_output(
            "systemctl show --value -p LoadState,RequiresMountsFor %s", unit.replace("@.", "@x.")
        )
        assert {row["directory"], "not-found", "masked"} & {*needed.split()}, unit
