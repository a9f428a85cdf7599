"""Define the types of the topology's fields, and the error messages for invalid values."""

import re
from collections.abc import Callable
from dataclasses import dataclass
from datetime import timedelta
from ipaddress import IPv4Address, IPv4Interface, IPv4Network, IPv6Address, IPv6Network, ip_address, ip_network
from typing import Annotated, Any

from pydantic import BeforeValidator, Field, GetCoreSchemaHandler, GetJsonSchemaHandler, PlainSerializer
from pydantic.json_schema import JsonSchemaValue
from pydantic_core import CoreSchema, core_schema

from cluster_cli.base.addresses import is_address

DURATION = re.compile(r"(\d{1,9}(?:\.\d{1,6})?)(ms|s|m|h|d)", re.ASCII)
RANGE_REGEX = r"\[([0-9]+|[a-z]):([0-9]+|[a-z])(:[0-9]+)?\]"
UNIT_SECONDS = {"ms": 0.001, "s": 1, "m": 60, "h": 3600, "d": 86400}
SECOND, MINUTE, HOUR, DAY = 1000, 60_000, 3_600_000, 86_400_000  # durations are in milliseconds


def format_value(value: Any) -> str:
    """Format a value for a message. The result is short and on one line. Text is put in quotes."""
    if isinstance(value, str):
        text = value if len(value) <= 40 else value[:37] + "..."
        return '"' + "".join(char if char.isprintable() else repr(char)[1:-1] for char in text) + '"'
    if isinstance(value, dict):
        return "a map"
    if isinstance(value, list):
        return "a list"
    return {"None": "nothing", "True": "true", "False": "false"}.get(str(value), str(value)[:40])


@dataclass(frozen=True)
class TextFormat:
    """The format of a text field, with the wording of its error messages.

    Attributes:
        regex: A regular expression that the whole text must match.
        noun: The name of the format in messages, for example "a host name".
        hint: A description or an example of the format, for messages.
        max_chars: The maximum number of characters.
        hide_value: If true, messages omit the value. This is for fields that take the name of a secret, because a
            user might have entered the secret's value by mistake.
        ranges: If true, the text can be a range such as `web[1:3]`. Ranges are expanded before the check.
    """

    regex: str
    noun: str
    hint: str
    max_chars: int = 255
    hide_value: bool = False
    ranges: bool = False

    def check(self, value: str) -> str:
        """Return the value if it matches the format and is not too long. Raises ValueError otherwise."""
        if not re.fullmatch(self.regex, value, re.ASCII):
            raise ValueError(f"{self.subject(value)} is not {self.noun} ({self.hint})")
        if len(value) > self.max_chars:
            raise ValueError(
                f"{self.subject(value)} is too long for {self.noun} (at most {self.max_chars} characters)"
            )
        return value

    def subject(self, value: str) -> str:
        """Return the subject of an error message: the quoted value, or "this value" if the value is hidden."""
        return "this value" if self.hide_value else format_value(value)

    def __get_pydantic_core_schema__(self, source: Any, handler: GetCoreSchemaHandler) -> CoreSchema:
        """Return the pydantic schema, which checks the value's type first and its format afterwards."""
        text = core_schema.no_info_after_validator_function(self.check, handler(source))
        return core_schema.no_info_before_validator_function(self.check_number, text)

    def check_number(self, value: object) -> object:
        """Reject a number that would not match the format even if it were quoted. Return other values unchanged.

        Without this ValueError, the type check would tell the user to quote the number, which would not help.
        """
        if type(value) in (int, float) and not re.fullmatch(self.regex, str(value), re.ASCII):
            subject = "this value" if self.hide_value else value
            raise ValueError(f"{subject} is not {self.noun} ({self.hint})")
        return value

    def __get_pydantic_json_schema__(self, schema: CoreSchema, handler: GetJsonSchemaHandler) -> JsonSchemaValue:
        """Return the JSON Schema of the format, which editors use."""
        pattern = f"^{self.regex}$|{RANGE_REGEX}" if self.ranges else f"^{self.regex}$"
        constraints = {"pattern": pattern, "maxLength": self.max_chars}
        return handler(schema) | constraints | {"$comment": f"{self.noun} ({self.hint})"}


@dataclass(frozen=True)
class DurationRange:
    """The allowed range of a duration. `minimum` and `maximum` are written as in the topology, such as "10s"."""

    minimum: str
    maximum: str

    def check(self, value: object) -> int:
        """Convert a duration such as "2s" to milliseconds. Raises ValueError if it is invalid or out of range."""
        duration = milliseconds(value)
        if duration is None:
            raise ValueError(
                f"{format_value(value)} is not a duration (a number with ms, s, m, h or d, such as 500ms or 2s)"
            )
        if not (milliseconds(self.minimum) or 0) <= duration <= (milliseconds(self.maximum) or 0):
            raise ValueError(f"{value} is out of range (from {self.minimum} to {self.maximum})")
        return duration

    def __get_pydantic_core_schema__(self, source: Any, handler: GetCoreSchemaHandler) -> CoreSchema:
        """Return the pydantic schema, which converts the value to milliseconds before it checks the type."""
        return core_schema.no_info_before_validator_function(self.check, handler(source))

    def __get_pydantic_json_schema__(self, schema: CoreSchema, handler: GetJsonSchemaHandler) -> JsonSchemaValue:
        """Return the JSON Schema of the duration, which editors use."""
        description = f"a duration from {self.minimum} to {self.maximum}"
        return {
            "type": "string",
            "pattern": f"^{DURATION.pattern}$",
            "examples": ["500ms", "2s"],
            "$comment": description,
        }


def milliseconds(value: object) -> int | None:
    """Convert a duration such as "2s" to milliseconds. Return None if the value is not a duration."""
    match = DURATION.fullmatch(value) if isinstance(value, str) else None
    return round(float(match[1]) * UNIT_SECONDS[match[2]] * SECOND) if match else None


def mebibytes(size: str) -> int:
    """Convert a size such as "512m" or "2g" to MiB."""
    return int(size[:-1]) * (1024 if size.endswith("g") else 1)


def duration_text(value: int) -> str:
    """Return a number of milliseconds as text, such as "500ms" or "90s"."""
    seconds = timedelta(milliseconds=value).total_seconds()
    return f"{seconds:.12g}s" if seconds >= 1 else f"{value}ms"


def duration_as_written(value: int) -> str:
    """Return a number of milliseconds in the largest unit that expresses it exactly, such as "30d"."""
    units = (("d", DAY), ("h", HOUR), ("m", MINUTE))
    exact = (f"{value // size}{unit}" for unit, size in units if value and not value % size)
    return next(exact, duration_text(value))


def require_text(value: object) -> object:
    """Return the value, or raise ValueError if it is not text.

    Without this check, `ipaddress` would accept a number, and read 5 as the address 0.0.0.5.
    """
    if not isinstance(value, str):
        raise ValueError(f"must be text such as 10.0.0.11, not {format_value(value)}")
    return value


def ip_validator(parse: Callable[[str], Any], noun: str, example: str) -> Callable[[object], Any]:
    """Return a validator for IPv4 and IPv6 addresses or networks.

    Args:
        parse: The function that converts the text, for example `ip_address`.
        noun: The name of the expected value in the error message.
        example: An example of a valid value, for the error message.
    """

    def check(value: object) -> Any:
        try:
            return parse(str(require_text(value)))
        except ValueError:
            raise ValueError(f"{format_value(value)} is not {noun} ({example})") from None

    return check


def require_prefix(value: object) -> object:
    """Return the value. Raises ValueError if it has no prefix length, because `ipaddress` would assume /32."""
    if not isinstance(value, str) or "/" not in value:
        raise ValueError(
            f"must be an address with a prefix length, such as 192.0.2.5/24, not {format_value(value)}"
        )
    return value


def text_or_number(value: object) -> int | str:
    """Return the value of a setting if it is one line of text or a whole number. Raises ValueError otherwise."""
    if isinstance(value, bool) or not isinstance(value, int | str):
        raise ValueError(f"must be a whole number or text, not {format_value(value)} (quote it to make it text)")
    if isinstance(value, str) and not value.isprintable():
        raise ValueError(f"{format_value(value)} has characters that are not printable (use one line of text)")
    return value


NAME = TextFormat(
    r"[a-z]([a-z0-9-]*[a-z0-9])?",
    "a valid name",
    'lower-case letters, digits and "-", starting with a letter, at most 40 characters',
    40,
)


@dataclass(frozen=True)
class HostFormat(TextFormat):
    """The format of a node's name: a lower-case host name (RFC 1123 section 2.1), with or without a domain."""

    def check(self, value: str) -> str:
        """Return the value if it is valid. Otherwise raise ValueError, and suggest a valid name if possible."""
        if is_address(value):
            raise ValueError(
                f"{format_value(value)} is an address, not a name (write `node1: {{address: {value}}}`)"
            )
        suggestion = value.lower().replace("_", "-").strip("-.")
        if suggestion != value and re.fullmatch(self.regex, suggestion, re.ASCII):
            raise ValueError(f"{format_value(value)} is not {self.noun} (write {suggestion})")
        return super().check(value)


LABEL = "[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?"
HOST_NAME = HostFormat(
    rf"(?=.*[a-z]){LABEL}(\.{LABEL})*",
    "a valid host name",
    'lower-case letters, digits and "-", at most 63 per label, such as web1 or web1.example.com',
    100,
    ranges=True,
)
SECRET = TextFormat(
    r"[a-z][a-z0-9_.-]*", "the name of a secret", "such as alert_mail_password", 100, hide_value=True
)
# These markers in type annotations identify the fields that hold node names. NODE_MARK is for a reference to a
# node that must exist. NODE_KEY_MARK is for all other node names, such as the keys under `nodes`.
NODE_MARK, NODE_KEY_MARK = "node", "key"
# Regular expressions from which the formats below are built.
PATH_CHARACTER = r"[^\s\"';{}\\\x00-\x1f\x7f]"
HOST = r"[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?"
PORT = r"([1-9][0-9]{0,3}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5])"
IPV6 = r"[0-9A-Fa-f]*:[0-9A-Fa-f:.]*:[0-9A-Fa-f.]*"
USER = r"[A-Za-z_][A-Za-z0-9_.-]{0,31}"
PUBLIC_KEY = r"(ssh|ecdsa|sk-ssh|sk-ecdsa)-[a-z0-9@.-]+ [A-Za-z0-9+/=]{16,}"

Name = Annotated[str, NAME]
NodeKey = Annotated[str, HOST_NAME, NODE_KEY_MARK]  # a node name that `check_nodes_exist` ignores
NodeName = Annotated[str, HOST_NAME, NODE_MARK]
Port = Annotated[int, Field(ge=1, le=65535, strict=True)]
IPAddress = IPv4Address | IPv6Address
IPNetwork = IPv4Network | IPv6Network
Address = Annotated[IPv4Address, BeforeValidator(require_text)]
Subnet = Annotated[IPv4Network, BeforeValidator(require_text)]
AnyAddress = Annotated[
    IPAddress, BeforeValidator(ip_validator(ip_address, "an IP address", "such as 10.0.0.11 or 2001:db8::11"))
]
AnySubnet = Annotated[
    IPNetwork,
    BeforeValidator(
        ip_validator(ip_network, "an IP network", "a network address and a prefix length, such as 10.0.0.0/24")
    ),
]
IPv6 = Annotated[IPv6Address, BeforeValidator(require_text)]
IPv6Subnet = Annotated[IPv6Network, BeforeValidator(require_text)]
InterfaceAddress = Annotated[
    IPv4Interface, BeforeValidator(require_prefix), Field(json_schema_extra={"examples": ["192.0.2.5/24"]})
]
Milliseconds = Annotated[int, DurationRange("1ms", "1d"), PlainSerializer(duration_text)]
# These limits exist because VRRP sends the interval as a 12-bit number of centiseconds (RFC 5798 section 5.2.7).
AdvertInterval = Annotated[int, DurationRange("10ms", "40s"), PlainSerializer(duration_text)]
SecretName = Annotated[str, SECRET]
Setting = Annotated[
    int | str, BeforeValidator(text_or_number), Field(json_schema_extra={"examples": [1, "1024 65000"]})
]
SettingName = Annotated[
    str, TextFormat(r"[a-z0-9][A-Za-z0-9_./-]*", "a kernel setting", "such as net.ipv4.ip_nonlocal_bind")
]
UrlPath = Annotated[
    str,
    TextFormat(
        f"/{PATH_CHARACTER}*", "a path", "with a leading slash, without spaces or quotes, such as /healthz"
    ),
]
Url = Annotated[str, TextFormat(f"https?://{PATH_CHARACTER}+", "a URL", "such as http://127.0.0.1:3000")]
ApplicationUrl = Annotated[
    str, TextFormat(f"(https?|grpc)://{PATH_CHARACTER}+", "a URL", "such as http://127.0.0.1:3000")
]
HostName = Annotated[str, TextFormat(HOST, "a host name", "such as ntp.example.com or 10.0.0.1")]
SshHost = Annotated[
    str,
    TextFormat(
        rf"({HOST}|\[{IPV6}\])(:{PORT})?|{IPV6}",
        "an SSH destination",
        "host or host:port, such as 198.51.100.60:2201",
        ranges=True,
    ),
]
ServerAddress = Annotated[
    str, TextFormat(f"{HOST}|{IPV6}", "an address or a name", "such as 192.0.2.10 or app.example.com")
]
NamePattern = Annotated[
    str,
    TextFormat(rf"(\*\.)?{HOST}", "a host name", "such as shop.example.com, or *.example.com"),
]
JUMP_HOST = rf"({USER}@)?({HOST}|\[{IPV6}\])(:{PORT})?"
JumpHost = Annotated[
    str,
    TextFormat(
        f"{JUMP_HOST}(,{JUMP_HOST}){{0,4}}",
        "a jump host",
        "host, user@host or user@host:port, such as ops@bastion; up to five, joined by commas",
    ),
]
UserName = Annotated[
    str, TextFormat(USER, "a user name", 'letters, digits, ".", "-" and "_", at most 32 characters', 32)
]
PublicKey = Annotated[
    str,
    TextFormat(
        rf"{PUBLIC_KEY}( [^\x00-\x1f\x7f]*)?",
        "a public SSH key",
        "such as ssh-ed25519 AAAA... you@laptop",
        16384,
    ),
]
HostKey = Annotated[
    str,
    TextFormat(
        PUBLIC_KEY, "a host key", "a known_hosts entry without the host, such as ssh-ed25519 AAAA...", 16384
    ),
]
FilePath = Annotated[
    str,
    TextFormat(r"[^\x00-\x1f\x7f]+", "a file path", "one line of text, not empty", 4000),
    Field(json_schema_extra={"examples": ["~/.ssh/id_ed25519"]}),
]
ProgramPath = Annotated[
    str,
    TextFormat(r"/[A-Za-z0-9_./+-]+", "a program path", "an absolute path, such as /usr/local/sbin/move-address"),
]
Folder = Annotated[
    str,
    TextFormat(r"[^\x00-\x1f\x7f]+", "a directory", "one line of text, not empty", 4000),
    Field(json_schema_extra={"examples": ["site"]}),
]
ConfigLines = Annotated[
    str,
    TextFormat(r"[^\x00-\x08\x0b-\x1f\x7f]+", "configuration text", "lines without control characters", 32768),
]
ServerOptions = Annotated[
    str, TextFormat(r"[^\x00-\x1f\x7f#;{}]+", "a line of server parameters", "such as maxconn 100")
]
Rate = Annotated[
    str,
    TextFormat(r"[1-9][0-9]{0,6}/([1-9][0-9]{0,3})?[smh]", "a rate", "such as 100/10s or 20/s"),
]
Size = Annotated[
    str,
    TextFormat(r"[1-9][0-9]{0,4}[mg]", "a size", "such as 512m or 2g"),
    Field(json_schema_extra={"examples": ["512m", "2g"]}),
]
Image = Annotated[
    str, TextFormat(r"[a-z0-9][A-Za-z0-9._:/@-]*", "a container image", "such as registry.example.com/debian:12")
]
ZONE_NAME = r"[A-Za-z0-9_+-]+(/[A-Za-z0-9_+-]+)*"
Timezone = Annotated[str, TextFormat(ZONE_NAME, "a time zone", "such as Etc/UTC or Europe/Athens")]
TimeOfDay = Annotated[
    str, TextFormat(r"([01]?[0-9]|2[0-3]):[0-5][0-9]", "a time of day", "hours and minutes, such as 3:00 or 22:30")
]
Locale = Annotated[str, TextFormat(r"[A-Za-z0-9_.@-]+", "a locale", "such as C.UTF-8 or en_GB.UTF-8")]
Package = Annotated[str, TextFormat(r"[A-Za-z0-9][A-Za-z0-9+._-]+", "a package name", "such as tcpdump")]
Interface = Annotated[
    str, TextFormat(r"[A-Za-z0-9_.@-]+", "a network interface", "at most 15 characters, such as eth0", 15)
]


def host_port(address: object, port: int) -> str:
    """Return "address:port", with an IPv6 address in brackets."""
    return f"{url_host(address)}:{port}"


def url_host(address: object) -> str:
    """Return an address as the host of a URL. An IPv6 address is put in brackets (RFC 3986 section 3.2.2)."""
    return f"[{address}]" if ":" in str(address) else str(address)


def validate_name(value: str) -> str:
    """Return the value if it is a valid name (a DNS label, RFC 1123). Raises ValueError otherwise."""
    return NAME.check(value)
