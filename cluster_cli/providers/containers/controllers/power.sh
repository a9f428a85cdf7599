#!/bin/sh
# The power switch of one lab node. ipmi_sim calls it as its `chassis_control`; see ipmi_lan(5).
# Usage: power.sh MARK get power | MARK set power 0|1 | MARK set reset 1
# MARK only identifies the process. The file ./settings defines `engine`, `container` and `lab_label`.
set -eu
exec 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&- # a started container must not inherit the controller's socket
. ./settings

# Prints 1 if the node has power, and 0 if not. Fails if the engine does not tell, because unknown is not off.
power() {
    if ! state=$(engine container inspect --format '{{.State.Status}}' "$container" 2>/dev/null); then
        names=$(engine ps --all --filter "label=$lab_label" --format '{{.Names}}') || return 1
        echo "$names" | grep -qxF "$container" && return 1
        state=exited # it was removed
    fi
    case $state in
    exited | stopped | created | dead) echo 0 ;;
    *) echo 1 ;;
    esac
}

is_off() { [ "$(power)" = 0 ]; }

switch_off() {
    engine kill "$container" >/dev/null || is_off || return 1
    for _ in $(seq 50); do
        is_off && return
        engine unpause "$container" >/dev/null 2>&1 || sleep 0.1 # frozen processes may die only when thawed
    done
    return 1
}

start() {
    engine container cleanup "$container" >/dev/null 2>&1 || true # podman may still hold the node's network
    engine start "$container" >/dev/null
}

# At each start, the engine mounts its own files over those of the node. A guest does not see them.
switch_on() {
    start || return
    exec 9>&-
    engine exec "$container" sh -c '[ -n "${CLUSTER_GUEST:-}" ] || { umount -q /etc/hosts; umount /etc/hostname; }' \
        >/dev/null
}

shift
[ "$1" = get ] || echo "$(date -u +%FT%TZ) $*" >&2
# Like a machine, a node has power before it has booted. The start runs in the background, and holds this lock.
exec 9>starting
if [ "$*" = "get power" ] && ! flock -n 9; then
    echo power:1
    exit
fi
flock 9
case "$*" in
"get power") state=$(power) && echo "power:$state" ;;
"set power 0") switch_off ;;
"set power 1") switch_on >/dev/null & ;;
"set reset 1") switch_off && switch_on ;;
*) exit 1 ;;
esac
