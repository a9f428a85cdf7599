"""Which secrets files a node accepts, given its record."""

import json
from dataclasses import replace
from datetime import UTC, datetime

import pytest

from cluster_cli.base.keys import ssh_private_key
from cluster_cli.security.access.ssh_authority import public_key_line
from cluster_cli.security.secrets.identity import FOREIGN, conflicts, describe
from cluster_cli.security.secrets.secret import Secret

MADE, LATER = "2027-01-01T00:00:00+00:00", "2027-02-01T00:00:00+00:00"
PASSWORD = "database_main.shop"
BEGIN = "-----BEGIN CERTIFICATE-----"
SECRETS = {
    "backup_recovery": Secret(value="recovery", made=MADE),
    "ssh_user_authority": Secret(value=ssh_private_key(), made=MADE),
    "tls_root_authority": Secret(value=f"root key{BEGIN}root", made=MADE),
    "tls_issuing_authority": Secret(value=f"key{BEGIN}issuing{BEGIN}root", made=MADE),
    PASSWORD: Secret(value="first", made=MADE),
    "token": Secret(value="typed by the user"),
}


def problems(file, *applied):
    """Return why a node refuses `file`, after the secrets in `applied` were recorded on it in turn."""
    record = {}
    for entries in applied:
        record = json.loads(json.dumps(describe(entries, [record])))
    return conflicts(file, describe(file), {"record": record, "authorities": []})


def without(name):
    return {key: secret for key, secret in SECRETS.items() if key != name}


def rotation(new_value, day):
    """Return the secrets before, during and after a rotation of the password."""
    states = [SECRETS[PASSWORD]]
    for _ in range(4):
        states.append(states[-1].after_next_step(new_value, datetime(2027, 3, day, tzinfo=UTC)))
    return [SECRETS | {PASSWORD: state} for state in states]


def test_no_secrets_and_those_of_another_cluster_are_refused():
    other = {name: replace(secret, value=secret.value + "x") for name, secret in SECRETS.items()}
    assert problems(SECRETS, SECRETS) == []
    assert problems({}, SECRETS) == problems(other, SECRETS) == [FOREIGN]


def test_a_copy_from_before_a_secret_was_added_is_refused_even_if_it_has_generated_its_own():
    assert problems(without(PASSWORD), SECRETS) == [f"{PASSWORD} is missing"]
    assert problems(SECRETS, without(PASSWORD)) == []
    assert "separately" in problems(SECRETS | {PASSWORD: Secret(value="own", made=LATER)}, SECRETS)[0]


def test_a_rotation_only_goes_forward():
    states = rotation("second", 1)
    for in_file, file in enumerate(states):
        for on_node, applied in enumerate(states):
            assert bool(problems(file, applied)) == (in_file < min(on_node, 3)), (in_file, on_node)


def test_two_copies_that_were_rotated_separately_refuse_each_other():
    assert "separately" in problems(rotation("second", 1)[-1], rotation("other", 2)[-1])[0]


@pytest.mark.parametrize("name", [PASSWORD, "token"])
@pytest.mark.parametrize("keeps_metadata", [True, False])
def test_an_edit_by_hand_is_accepted_but_not_the_copy_from_before_it(name, keeps_metadata):
    edited = SECRETS | {name: replace(SECRETS[name], value="new") if keeps_metadata else Secret(value="new")}
    assert problems(edited, SECRETS) == []
    assert problems(SECRETS, SECRETS, edited) == [f"{name} has an earlier value"]


def test_the_root_key_may_go_offline_and_the_issuing_ca_may_be_renewed_but_the_root_stays():
    def with_issuing(root):
        return SECRETS | {"tls_issuing_authority": Secret(value=f"new{BEGIN}renewed{BEGIN}{root}", made=LATER)}

    assert problems(without("tls_root_authority"), SECRETS) == problems(without("token"), SECRETS) == []
    assert problems(with_issuing("root"), SECRETS) == problems(SECRETS, with_issuing("root")) == []
    assert problems(with_issuing("another root"), SECRETS)


def test_a_guessed_password_cannot_be_confirmed_without_the_recovery_key():
    guess = SECRETS | {"backup_recovery": Secret(value="guessed", made=MADE)}
    assert describe(guess)[PASSWORD]["mark"] != describe(SECRETS)[PASSWORD]["mark"]
    assert not [secret for secret in SECRETS.values() if f'"{secret.value}"' in json.dumps(describe(SECRETS))]


def test_a_node_without_a_record_is_judged_by_its_ssh_authority():
    node = {"record": None, "authorities": [public_key_line(SECRETS["ssh_user_authority"].value, "")]}
    other = SECRETS | {"ssh_user_authority": Secret(value=ssh_private_key())}
    assert conflicts(SECRETS, describe(SECRETS), node) == []
    assert conflicts(other, describe(other), node) == conflicts({}, {}, node) == [FOREIGN]
    assert conflicts({}, {}, {"record": None, "authorities": []}) == []
    assert conflicts({}, {}, node | {"record": {}}) == []  # after `secrets accept`
