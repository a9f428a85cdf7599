"""Define the types of local paths that need special treatment. Other paths are a plain `FilePath` or `Folder`."""

from typing import Annotated

from cluster_cli.topology.fields import FilePath, Folder

EITHER, TLS_KEY, LOGIN_KEY, SOFTWARE = "file or directory", "TLS key", "SSH key", "software"

FileOrFolder = Annotated[FilePath, EITHER]
TlsKey = Annotated[FilePath, TLS_KEY]  # it is stored only where the secrets are
LoginKey = Annotated[FilePath, LOGIN_KEY]  # it belongs to the user, and is never stored
# Software is large, and can be fetched again. So it is neither stored nor sent to a runner. It may be a URL.
SoftwareFile = Annotated[FilePath, SOFTWARE]
SoftwareFolder = Annotated[Folder, SOFTWARE]
SoftwareFileOrFolder = Annotated[FileOrFolder, SOFTWARE]
