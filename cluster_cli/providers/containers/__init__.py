"""The lab provider runs nodes as systemd containers in podman or docker."""
