"""Changes to etcd accounts."""

from typing import Any, cast

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.etcd import accounts
from cluster_node.etcd.client import Client, encoded, end_of

SHOP = {"name": "shop", "password": "new", "prefixes": ["/shop/"], "rights": "write"}
KEYS = {"key": encoded("/shop/"), "range_end": encoded(end_of("/shop/"))}


class Cluster:
    """An etcd cluster with one account, whose role has the permissions `perm`."""

    token, settings = "token", {"password": "root's"}

    def __init__(self, *perm: dict[str, str]) -> None:
        self.answers: dict[str, Any] = {
            "auth/user/list": {"users": ["root", "shop", "by-hand"]},
            "auth/role/list": {"roles": ["root", "cluster-shop", "by-hand"]},
            "auth/role/get": {"perm": list(perm)},
            "auth/user/get": {"roles": ["cluster-shop"]},
        }

    def call(self, path: str, **_: object) -> Any:
        return self.answers[path]


def planned_requests(cluster: Cluster, *configured: dict[str, Any]) -> list[str]:
    return [request for _, request, _ in accounts.plan_changes(cast("Client", cluster), configured)]


@pytest.fixture(autouse=True)
def same_password(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(accounts, "accepts_login", lambda *_: True)


def test_a_correct_account_is_not_changed() -> None:
    assert planned_requests(Cluster({**KEYS, "permType": "READWRITE"}), SHOP) == []


def test_permissions_are_corrected() -> None:
    other = {"key": encoded("/"), "range_end": encoded("0"), "permType": "READWRITE"}
    # READ is the default
    assert planned_requests(Cluster(KEYS, other), SHOP) == ["auth/role/grant", "auth/role/revoke"]


def test_only_accounts_of_the_cluster_are_removed() -> None:
    assert planned_requests(Cluster()) == ["auth/user/delete", "auth/role/delete"]


def test_an_account_made_by_hand_keeps_its_password(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(accounts, "accepts_login", lambda *_: False)
    planned = accounts.plan_changes(cast("Client", Cluster()), [SHOP, SHOP | {"name": "by-hand"}])
    with pytest.raises(RefusedError, match="account `by-hand` that was created by hand"):
        next(planned)


def test_a_deleted_role_is_created_again() -> None:
    cluster = Cluster()
    cluster.answers |= {"auth/role/list": {"roles": ["root"]}, "auth/user/get": {}}
    assert planned_requests(cluster, SHOP) == ["auth/role/add", "auth/role/grant", "auth/user/grant"]


def test_a_new_cluster_gets_an_administrator_first() -> None:
    cluster = Cluster({**KEYS, "permType": "READWRITE"})
    cluster.token = ""
    cluster.answers |= {"auth/user/list": {}, "auth/role/list": {}}
    planned = planned_requests(cluster, SHOP)
    assert planned[:4] == ["auth/user/add", "auth/role/add", "auth/user/grant", "auth/enable"]
    assert planned[4:] == ["auth/role/add", "auth/role/grant", "auth/user/add", "auth/user/grant"]


def test_the_range_end_of_a_prefix_increments_its_last_character() -> None:
    assert end_of("/shop/") == "/shop0"
