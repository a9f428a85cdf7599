"""Each SSH setting of an inventory is carried over, or named with the reason."""

import json
from pathlib import Path

import pytest

from .conftest import Import


def inventory(**variables: object) -> str:
    return json.dumps({"all": {"hosts": {"web1": {"ansible_host": "10.0.0.1", **variables}}}})


@pytest.mark.parametrize(
    ("arguments", "jump"),
    [
        ('-o "ProxyJump me@gate:2222"', "me@gate:2222"),
        ("-oproxyjump=gate", "gate"),
        ("-J gate -v", "gate"),
        ("-AJ root@outer,ops@inner:2222", "root@outer,ops@inner:2222"),
        ("-J ssh://ops@gate:2222", "ops@gate:2222"),
        ("-J [2001:db8::1]:2222", "[2001:db8::1]:2222"),
        ('-o ProxyCommand="ssh -p 2222 -W %h:%p -q me@gate"', "me@gate:2222"),
        ("-o ProxyCommand='ssh -l root -W %h:%p gate'", "root@gate"),
        ("-o 'ProxyCommand /usr/bin/ssh gate -qW [%h]:%p -o User=me -oPort=2222'", "me@gate:2222"),
        ('-o ProxyCommand="ssh ops@gate nc %h %p"', "ops@gate"),
        ("-o ProxyCommand=\"ssh -q gate 'exec nc -q0 %h %p'\"", "gate"),
        ('-o ProxyCommand="ssh gate socat - TCP:%h:%p"', "gate"),
        ('-o ProxyCommand="ssh -J ops@outer -W %h:%p inner"', "ops@outer,inner"),
        ("-o ProxyCommand=\"ssh -o ProxyCommand='ssh -W %%h:%%p outer' -W %h:%p inner\"", "outer,inner"),
    ],
)
def test_the_usual_ways_to_name_a_bastion_are_carried_over(imported: Import, arguments: str, jump: str) -> None:
    assert imported(inventory(ansible_ssh_common_args=arguments)).nodes["web1"]["ssh"] == {"jump": jump}


@pytest.mark.parametrize("variable", ["ansible_ssh_args", "ansible_ssh_extra_args"])
def test_every_variable_with_arguments_is_read(imported: Import, variable: str) -> None:
    result = imported(inventory(**{variable: "-C -o ControlMaster=auto -J gate -l ops -o Port=2222"}))
    assert result.nodes["web1"]["ssh"] == {"jump": "gate", "user": "ops", "port": 2222}
    assert "note:" not in result.notes


def test_keys_are_found_from_the_directory_of_the_topology(imported: Import, tmp_path: Path) -> None:
    for name in ("gate key.pem", "node.pem"):
        Path(name).touch()
    result = imported(
        inventory(ansible_ssh_args="-i node.pem -o \"ProxyCommand=ssh -i 'gate key.pem' -W %h:%p gate\"")
    )
    keys = {"key": str(tmp_path / "node.pem"), "jump_key": str(tmp_path / "gate key.pem")}
    assert result.nodes["web1"]["ssh"] == {"jump": "gate", **keys}


def test_an_ssh_config_that_ansible_is_set_to_use_is_read(
    imported: Import, monkeypatch: pytest.MonkeyPatch
) -> None:
    (key := Path("gate.pem").absolute()).touch()
    Path("ssh.cfg").write_text(
        f"Host gate\n HostName 192.0.2.9\n User ops\n IdentityFile {key}\n"
        "Host web1\n HostName 10.0.0.1\n Port 2222\n ProxyJump gate\n"
    )
    monkeypatch.setenv("ANSIBLE_SSH_ARGS", "-F ssh.cfg")
    monkeypatch.setenv("ANSIBLE_REMOTE_USER", "deploy")
    ssh = {"user": "deploy", "port": 2222, "jump": "ops@192.0.2.9", "jump_key": str(key)}
    assert imported("web1\n").nodes == {"web1": {"address": "10.0.0.1", "ssh": ssh}}


@pytest.mark.parametrize(
    ("variable", "value", "named"),
    [
        ("ssh_common_args", "-o StrictHostKeyChecking=no", "StrictHostKeyChecking"),
        ("ssh_common_args", "-o Ciphers=aes128-ctr", "Ciphers"),
        ("ssh_common_args", "-o ProxyCommand='nc -X 5 %h %p'", "it runs nc"),
        ("ssh_common_args", "-o ProxyCommand='sshpass -p hunter2 ssh -W %h:%p gate'", "it runs sshpass"),
        ("ssh_common_args", "-o ProxyCommand='ssh -W other:22 gate'", "ProxyCommand"),
        ("ssh_common_args", "-o ProxyCommand='ssh -i gone.pem -W %h:%p gate'", "gone.pem"),
        ("ssh_common_args", "-o ProxyCommand='ssh -i inner.pem -J outer -W %h:%p inner'", "inner.pem"),
        ("ssh_common_args", "-o ProxyCommand='ssh -A -W %h:%p gate'", "forwardagent of the jump host gate"),
        ("ssh_common_args", "-J a,b,c,d,e,f", "ProxyJump"),
        ("ssh_common_args", "-o 'ProxyJump=gate", "ansible_ssh_common_args"),
        ("ssh_common_args", "-o NoSuchOption=1", "nosuchoption"),
        ("ssh_common_args", "-F gone.cfg", "gone.cfg"),
        ("ssh_pass", "hunter2", "ansible_ssh_pass"),
        ("become_password", "hunter2", "ansible_become_password"),
        ("become_method", "su", "ansible_become_method"),
        ("ssh_executable", "tsh", "ansible_ssh_executable"),
        ("port", "ssh", "the port ssh"),
        ("user", "{{ nobody_set_this }}", "ansible_user"),
        ("user", "me\n  ProxyCommand false", "`ssh.user`"),
    ],
)
def test_other_settings_are_named(imported: Import, variable: str, value: str, named: str) -> None:
    result = imported(inventory(**{f"ansible_{variable}": value}))
    for text in (result.notes, result.text):
        assert any(
            named in line and "web1: " in line and "not carried over: " in line for line in text.splitlines()
        )
        assert "hunter2" not in text
