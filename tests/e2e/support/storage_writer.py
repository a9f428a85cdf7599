"""Runs on a node. Usage: write|read PLACE NAME. PLACE is a directory, or s3://BUCKET with boto3's environment.

`write` stores numbered blocks until it is stopped, and prints the number and time of each that is acknowledged.
It ends at the first error. `read` takes such lines, and prints the numbers whose blocks are missing or differ.
"""

import hashlib
import itertools
import os
import sys
import time
from pathlib import Path


def block(name, number):
    return hashlib.shake_128(f"{name} {number}".encode()).digest(20_000)


def files(folder):
    def put(key, data):
        with Path(folder, key).open("wb") as file:
            file.write(data)
            file.flush()
            os.fsync(file.fileno())

    def get(key):
        return Path(folder, key).read_bytes()

    return put, get


def objects(bucket):
    import boto3
    from botocore.config import Config

    retries = {"max_attempts": 30, "mode": "legacy"}
    client = boto3.client("s3", config=Config(connect_timeout=3, read_timeout=5, retries=retries))
    return (
        lambda key, data: client.put_object(Bucket=bucket, Key=key, Body=data),
        lambda key: client.get_object(Bucket=bucket, Key=key)["Body"].read(),
    )


def main(verb, place, name):
    put, get = objects(place.removeprefix("s3://")) if place.startswith("s3://") else files(place)
    if verb == "read":
        numbers = [line.split()[0] for line in sys.stdin]
        print(*(number for number in numbers if get(f"{name}-{number}") != block(name, number)))
        return
    for number in itertools.count():
        put(f"{name}-{number}", block(name, number))
        print(number, time.monotonic(), flush=True)
        time.sleep(0.5)


if __name__ == "__main__":
    main(*sys.argv[1:])
