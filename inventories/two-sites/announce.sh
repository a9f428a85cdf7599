#!/bin/sh
# Runs on the control machine after the writes of a database or share have moved. It may run twice for the same move.
# This example writes the new DNS record to a file. To send it to your name server, pipe it to `nsupdate -k KEY`.
set -eu
if [ -n "${CLUSTER_SHARE:-}" ]; then # here you could start the application at the site that is now writable
    echo "$CLUSTER_ACTIVE" >"active-$CLUSTER_SHARE.txt"
    exit
fi
name="$CLUSTER_DATABASE.db.example.com"
cat >"dns-update-$CLUSTER_DATABASE.txt" <<END
update delete $name A
update add $name 30 A $CLUSTER_ADDRESS
send
END
