"""Define the settings of the providers that create virtual machines, and the size of such a machine."""

from typing import Annotated

from pydantic import Field

from cluster_cli.topology.base import Model
from cluster_cli.topology.fields import FilePath, Folder, HostName, Port, SecretName, Size, TextFormat
from cluster_cli.topology.path_types import SoftwareFile

ObjectName = Annotated[str, TextFormat(r"[^\x00-\x1f\x7f]+", "a name", "one line of text, not empty", 400)]
VariableName = Annotated[
    str, TextFormat(r"[a-z][a-z0-9_]*", "the name of a variable", "such as instance_type", 100)
]
Variables = dict[VariableName, str | int | float | bool | tuple[str, ...]]


class MachineSettings(Model):
    """A virtual machine. A change applies to an existing node only after `cluster node replace`."""

    cpus: Annotated[int, Field(ge=1, le=1024, strict=True)] = Field(default=2, description="Number of processors.")
    memory: Size = Field(default="2g", description="Memory.")
    disk: Size = Field(default="20g", description="Size of the disk. It is never smaller than the image.")
    image: ObjectName | None = Field(
        default=None,
        description="Image with cloud-init from which the machine is made. For libvirt, a volume in the storage "
        "pool. For vSphere, the path of a template in the datacenter. For OpenTofu, what the module expects.",
    )


class Libvirt(Model):
    """A libvirt host."""

    uri: ObjectName = Field(
        default="qemu:///system", description="Connection URI, such as `qemu+ssh://root@kvm1/system`."
    )
    pool: ObjectName = Field(default="default", description="Directory pool for the images and the disks.")
    network: ObjectName = Field(default="default", description="libvirt network to which the nodes are connected.")
    bridge: ObjectName | None = Field(default=None, description="Bridge of the host to use instead of `network`.")


class Vsphere(Model):
    """A vCenter server, and the place for the machines."""

    server: HostName = Field(description="Host name of the vCenter server.")
    port: Port = Field(default=443, description="HTTPS port of the server.")
    authority: FilePath | None = Field(
        default=None,
        description="File with the CA certificate (PEM) that signed the server's certificate. Default: the CAs "
        "that the control machine trusts.",
    )
    user: ObjectName = Field(description="User name.")
    password: SecretName = Field(description="Name of the secret with the user's password.")
    datacenter: ObjectName = Field(description="Datacenter.")
    cluster: ObjectName = Field(description="Compute cluster, or single host, that runs the machines.")
    datastore: ObjectName = Field(description="Datastore for the disks.")
    network: ObjectName = Field(description="Port group to which the nodes are connected.")
    folder: ObjectName | None = Field(
        default=None, description="Existing folder for the machines. Default: the datacenter's top folder."
    )
    anti_affinity: bool = Field(
        default=True, description="Whether DRS rules keep the redundant nodes of each service on different hosts."
    )


class Opentofu(Model):
    """A module for OpenTofu or Terraform that creates the machines."""

    module: Folder = Field(description="Directory of the module.")
    program: SoftwareFile = Field(default="tofu", description="Program to run, such as `terraform`.")
    variables: Variables = Field(default={}, description="Values for further variables of the module.")
    secret_variables: dict[VariableName, SecretName] = Field(
        default={}, description="Variables of the module that get the value of a secret, with that secret's name."
    )
    chooses_addresses: bool = Field(
        default=False,
        description="Whether the module chooses the nodes' addresses, as in most clouds. `cluster up` then "
        "writes them into the topology.",
    )
