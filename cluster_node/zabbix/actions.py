"""Give Zabbix a media type and an action for each receiver, and delete those of former receivers.

They notify a user of their own through a script, because Zabbix's webhooks do not verify the certificate of a
receiver. So the database has no secret of a receiver either. Other media types and actions are left alone.
"""

from collections.abc import Iterator, Mapping
from functools import partial
from typing import Any

from cluster_node.zabbix.api import Row
from cluster_node.zabbix.hosts import ENABLED, Change

PREFIX, SCRIPT, USER = "Set by cluster: ", "cluster-notify", "cluster-notifications"
SEVERITIES = {"warning": ("2", "3"), "critical": ("4", "5")}  # Warning and Average; High and Disaster
MACROS = ("{EVENT.VALUE}", "{EVENT.NSEVERITY}", "{EVENT.ID}", "{HOST.HOST}", "{EVENT.NAME}")
# The constants of the API's objects "mediatype", "action" and "usergroup".
TYPE_SCRIPT, FROM_TRIGGERS, HOST_GROUP, SEVERITY, SEND_MESSAGE, ALL_INVOLVED = "1", "0", "0", "4", "0", "11"
NO_FRONT_END, READ = "3", "2"
ACTION_DETAILS = {"selectFilter": "extend", "selectOperations": "extend", "selectRecoveryOperations": "extend"}


def media_type(receiver: str) -> Row:
    """Return the media type of a receiver. Zabbix sends nothing without a message, which the script ignores."""
    message = {"eventsource": FROM_TRIGGERS, "subject": "{EVENT.STATUS}", "message": "{EVENT.NAME}"}
    return {
        "type": TYPE_SCRIPT,
        "exec_path": SCRIPT,
        "parameters": [{"sortorder": str(i), "value": value} for i, value in enumerate((receiver, *MACROS))],
        "message_templates": [{**message, "recovery": recovery} for recovery in "01"],
        "maxattempts": "10",
        "attempt_interval": "30s",
        "status": ENABLED,
    }


def action(receiver: Row, group: str, user: str, media: str) -> Row:
    """Return the action that reports the problems of a host group until they end, and then their end."""
    levels = [level for severity in receiver["severities"] for level in SEVERITIES[severity]]
    conditions = [(HOST_GROUP, group), *((SEVERITY, level) for level in dict.fromkeys(levels))]
    send = {"opmessage": {"default_msg": "1", "mediatypeid": media}, "opmessage_usr": [{"userid": user}]}
    return {
        "status": ENABLED,
        "esc_period": f"{receiver['repeat_seconds']}s",
        "filter": {
            "evaltype": "0",  # conditions of one type are alternatives
            "conditions": [{"conditiontype": kind, "operator": "0", "value": value} for kind, value in conditions],
        },
        "operations": [{"operationtype": SEND_MESSAGE, "esc_step_from": "1", "esc_step_to": "0", **send}],
        "recovery_operations": [{"operationtype": ALL_INVOLVED, "opmessage": {"default_msg": "1"}}],
    }


def has(found: Any, wanted: Any) -> bool:
    """Return whether an object of the API has the wanted fields. The order of lists does not matter."""
    if isinstance(wanted, dict):
        return all(has(found.get(name), value) for name, value in wanted.items())
    if isinstance(wanted, list):
        return len(found or ()) == len(wanted) and all(any(has(row, item) for row in found) for item in wanted)
    return bool(found == wanted)


def own(objects: Any, **details: str) -> dict[str, Row]:
    """Return the cluster's media types or actions, by the name of their receiver."""
    rows = objects.get(search={"name": PREFIX}, startSearch=True, **details)
    return {row["name"].removeprefix(PREFIX): row for row in rows}


def changes(api: Any, cluster: str, receivers: Mapping[str, Row]) -> Iterator[Change]:
    """Yield all that has to change. A change must be applied before the next is asked for, or else none may be."""
    actions, found = own(api.action, **ACTION_DETAILS), own(api.mediatype, selectMessageTemplates="extend")
    for name in sorted(actions.keys() - receivers.keys()):
        yield f"stop notifying {name}", partial(api.action.delete, actions[name]["actionid"])
    for name in sorted(found.keys() - receivers.keys()):
        yield f"delete the media type of {name}", partial(api.mediatype.delete, found[name]["mediatypeid"])
    for name in receivers:
        wanted, text = media_type(name), f"set the media type of {name}"
        if name not in found:
            yield text, partial(api.mediatype.create, name=PREFIX + name, **wanted)
        elif not has(found[name], wanted):
            yield text, partial(api.mediatype.update, mediatypeid=found[name]["mediatypeid"], **wanted)
    if receivers:
        yield from action_changes(api, cluster, receivers, actions)


def action_changes(
    api: Any, cluster: str, receivers: Mapping[str, Row], found: Mapping[str, Row]
) -> Iterator[Change]:
    """Yield the changes of the user, and of the actions."""
    media = {name: row["mediatypeid"] for name, row in own(api.mediatype).items() if name in receivers}
    group = first_id(api.hostgroup, "groupid", name=cluster)
    yield from user_changes(api, group, media)
    user = first_id(api.user, "userid", username=USER)
    for name, receiver in receivers.items():
        wanted, text = action(receiver, group, user, media.get(name, "")), f"notify {name}"
        if name not in found:
            yield text, partial(api.action.create, name=PREFIX + name, eventsource=FROM_TRIGGERS, **wanted)
        elif not has(found[name], wanted):
            yield text, partial(api.action.update, actionid=found[name]["actionid"], **wanted)


def user_changes(api: Any, group: str, media: Mapping[str, str]) -> Iterator[Change]:
    """Yield the changes of the user who is notified. It can read the host group, and cannot log in."""
    rights = {
        "gui_access": NO_FRONT_END,
        "users_status": ENABLED,
        "hostgroup_rights": [{"id": group, "permission": READ}],
    }
    text, rows = f"set the group {USER}", api.usergroup.get(filter={"name": USER}, selectHostGroupRights="extend")
    if not rows:
        yield text, partial(api.usergroup.create, name=USER, **rights)
    elif not has(rows[0], rights):
        yield text, partial(api.usergroup.update, usrgrpid=rows[0]["usrgrpid"], **rights)
    wanted = {
        "usrgrps": [{"usrgrpid": first_id(api.usergroup, "usrgrpid", name=USER)}],
        "medias": [{"mediatypeid": key, "sendto": name, "active": ENABLED} for name, key in media.items()],
    }
    text, rows = (
        f"set the user {USER}",
        api.user.get(filter={"username": USER}, selectMedias="extend", selectUsrgrps="extend"),
    )
    if not rows:
        yield text, partial(api.user.create, username=USER, roleid=first_id(api.role, "roleid", type=1), **wanted)
    elif not has(rows[0], wanted):
        yield text, partial(api.user.update, userid=rows[0]["userid"], **wanted)


def first_id(objects: Any, key: str, **fields: object) -> str:
    """Return the ID of an object with these fields. It is empty if there is none, as in a dry run."""
    return str(next((row[key] for row in objects.get(output=[key], filter=fields)), ""))
