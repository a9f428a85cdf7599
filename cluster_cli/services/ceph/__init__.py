"""Ceph: file, block and object storage on the disks of several nodes."""
