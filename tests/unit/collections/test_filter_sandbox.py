"""The filter `sandbox`, which generates the security restrictions that systemd units have in common.

The generated text must stay stable, because any change to it would restart most services.
"""

from cluster_cli.collections.ansible_collections.cluster.core.plugins.filter.sandbox import sandbox

ALL = """\
ProtectKernelTunables=yes
ProtectKernelModules=yes
ProtectKernelLogs=yes
ProtectControlGroups=yes
ProtectClock=yes
ProtectHostname=yes
LockPersonality=yes
MemoryDenyWriteExecute=yes
RestrictAddressFamilies=AF_INET AF_UNIX
RestrictNamespaces=yes
RestrictRealtime=yes
RestrictSUIDSGID=yes
RemoveIPC=yes
SystemCallArchitectures=native
SystemCallFilter=@system-service
SystemCallErrorNumber=EPERM"""


def test_the_text_stays_the_same() -> None:
    assert sandbox("AF_INET AF_UNIX") == ALL


def test_a_unit_can_adjust_individual_restrictions() -> None:
    hidden = "ProtectHostname=yes\nProtectProc=invisible\nProcSubset=pid\n"
    expected = ALL.replace("RemoveIPC=yes\n", "").replace("@system-service", "@system-service chroot")
    text = sandbox("AF_INET AF_UNIX", ["RemoveIPC"], "chroot", hide_processes=True)
    assert text == expected.replace("ProtectHostname=yes\n", hidden)
