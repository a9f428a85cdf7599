"""Build a lab's archive of Hadoop from the jars that Maven fetches."""

import hashlib
import shutil
import subprocess
import tarfile
import tempfile
import zipfile
from pathlib import Path

from filelock import FileLock

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.paths import cache_dir, private_directory

HINT = "check `hadoop.source` and `hadoop.checksum`"
GOAL = "org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy-dependencies"
ARTIFACTS = (
    *("common", "hdfs", "hdfs-client", "yarn-server-resourcemanager", "yarn-server-nodemanager", "yarn-client"),
    *(
        "yarn-server-timelineservice",
        "mapreduce-client-app",
        "mapreduce-client-jobclient",
        "mapreduce-client-shuffle",
    ),
)
PROJECT = """<project><modelVersion>4.0.0</modelVersion><groupId>cluster</groupId><artifactId>lab</artifactId>
<version>1</version><packaging>pom</packaging><dependencies>{}</dependencies></project>"""
DEPENDENCY = """<dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-{}</artifactId>
<version>{}</version>{}</dependency>"""


def sha512(path: Path) -> str:
    """Return a file's checksum."""
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha512").hexdigest()


def default_archive(version: str, checksum: str) -> Path:
    """Return an archive that is laid out as Apache's, and build it once. `checksum` covers all its jars."""
    target = private_directory(cache_dir() / "hadoop") / f"hadoop-{version}-{checksum[:8]}.tar"
    with FileLock(f"{target}.lock"), tempfile.TemporaryDirectory(dir=target.parent) as work:
        if not target.exists():
            shared = Path(work, "hadoop/share/hadoop")
            jars = fetch_jars(version, Path(work), shared / "common/lib")
            listing = "".join(f"{sha512(jar)}  {jar.name}\n" for jar in jars)
            if (found := hashlib.sha512(listing.encode()).hexdigest()) != checksum:
                hint = "check Maven's mirror and its local repository, or set `hadoop.source`"
                raise ClusterError(f"Maven fetched other jars than expected: their checksum is {found}", hint=hint)
            # Maven has the pages of HDFS only in the jar of its tests. The servers do not start without them.
            tests = shared / f"common/lib/hadoop-hdfs-{version}-tests.jar"
            with zipfile.ZipFile(tests) as jar:
                jar.extractall(shared / "hdfs", [name for name in jar.namelist() if name.startswith("webapps/")])  # noqa: S202
            tests.unlink()
            with tarfile.open(Path(work, "archive"), "w") as files:
                files.add(Path(work, "hadoop"), f"hadoop-{version}")
            Path(work, "archive").rename(target)
    return target


def fetch_jars(version: str, work: Path, folder: Path) -> list[Path]:
    """Put the servers and what they need into a directory, and return the files in the order of their names."""
    rows = [DEPENDENCY.format(name, version, "") for name in ARTIFACTS]
    rows.append(DEPENDENCY.format("hdfs", version, "<classifier>tests</classifier>"))
    (work / "pom.xml").write_text(PROJECT.format("".join(rows)))
    options = [f"--file={work}/pom.xml", "-DincludeScope=runtime", f"-DoutputDirectory={folder}"]
    hint = "install Maven and let it reach its repository, or set `hadoop.source` and `hadoop.checksum`"
    if not (maven := shutil.which("mvn")):
        raise ClusterError("a lab fetches Hadoop with Maven, but there is no `mvn`", hint=hint)
    done = subprocess.run([maven, "-B", "-q", GOAL, *options], capture_output=True, text=True, check=False)
    if done.returncode:
        raise ClusterError("Maven could not fetch Hadoop", why=(done.stdout + done.stderr)[:500], hint=hint)
    return sorted(folder.iterdir())
