"""Databases and services that were on the machines before `cluster` set them up."""
