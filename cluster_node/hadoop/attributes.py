"""Read and set what HDFS keeps of a file or directory besides its content."""

import json
from collections.abc import Mapping

from cluster_node.hadoop.pages import Page
from cluster_node.hadoop.webhdfs import Client


def listed(hdfs: Client, path: str, status: Page) -> dict[str, str]:
    """Return the attributes that a directory's listing shows, and the ACL if there is one."""
    found = {key: status[key] for key in ("owner", "group", "permission")}
    if status["type"] == "FILE":
        found["blocksize"] = str(status["blockSize"])
        found |= {} if status.get("ecBit") else {"replication": str(status["replication"])}
    elif status.get("ecPolicy"):
        found["ecpolicy"] = status["ecPolicy"]
    if status.get("aclBit"):
        found["acl"] = ",".join(hdfs.get("GETACLSTATUS", path).get("AclStatus", {}).get("entries", ()))
    return found


def extended_values(hdfs: Client, path: str) -> dict[str, str]:
    """Return the extended attributes, with hexadecimal values."""
    return {
        row["name"]: row["value"] or "" for row in hdfs.get("GETXATTRS", path, encoding="hex").get("XAttrs", ())
    }


def extended(hdfs: Client, path: str) -> dict[str, str]:
    """Return the extended attributes as one attribute, if there are any."""
    return {"xattrs": json.dumps(values, sort_keys=True)} if (values := extended_values(hdfs, path)) else {}


def apply(hdfs: Client, path: str, wanted: Mapping[str, str]) -> None:
    """Give a path these attributes, and no others. It may have inherited an ACL."""
    status = hdfs.status(path)
    if status.get("aclBit"):
        hdfs.call("PUT", "REMOVEACL", path)
    if wanted.get("acl"):
        hdfs.call("PUT", "MODIFYACLENTRIES", path, aclspec=wanted["acl"])
    hdfs.call("PUT", "SETOWNER", path, owner=wanted["owner"], group=wanted["group"])
    hdfs.call("PUT", "SETPERMISSION", path, permission=wanted["permission"])  # also the mask of the ACL
    if (policy := wanted.get("ecpolicy")) and policy != status.get("ecPolicy"):
        hdfs.call("PUT", "ENABLEECPOLICY", "", ecpolicy=policy)
        hdfs.call("PUT", "SETECPOLICY", path, ecpolicy=policy)
    for name in extended_values(hdfs, path) if status["type"] == "DIRECTORY" else ():
        hdfs.call("PUT", "REMOVEXATTR", path, **{"xattr.name": name})
    for name, value in json.loads(wanted.get("xattrs", "{}")).items():
        options = {"xattr.name": name, **({"xattr.value": value} if value else {})}
        hdfs.call("PUT", "SETXATTR", path, flag="CREATE", **options)
