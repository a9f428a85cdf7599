"""Check the further commands that an account of a cache is granted.

A server does not start if an account names an unknown command. So only the commands of Redis 7.0 are accepted
(its reply to COMMAND LIST), which all later versions and Valkey also have.
"""

from cluster_cli.topology.problems import suggest_similar

# With these commands, an application could take over the servers, or break a failover.
RESERVED_NAMES = """
acl|deluser acl|getuser acl|list acl|load acl|save acl|setuser client|pause client|unpause config|rewrite
config|set debug failover migrate module|load module|loadex module|unload pfdebug psync replconf replicaof
shutdown slaveof sync
"""
GRANTABLE_NAMES = """
acl|cat acl|dryrun acl|genpass acl|log acl|users acl|whoami append asking auth bgrewriteaof bgsave bitcount
bitfield bitfield_ro bitop bitpos blmove blmpop blpop brpop brpoplpush bzmpop bzpopmax bzpopmin client|caching
client|getname client|getredir client|id client|info client|kill client|list client|no-evict client|reply
client|setname client|tracking client|trackinginfo client|unblock command|count command|docs command|getkeys
command|getkeysandflags command|info command|list config|get config|resetstat copy dbsize decr decrby del
discard dump echo eval eval_ro evalsha evalsha_ro exec exists expire expireat expiretime fcall fcall_ro flushall
flushdb function|delete function|dump function|flush function|kill function|list function|load function|restore
function|stats geoadd geodist geohash geopos georadius georadius_ro georadiusbymember georadiusbymember_ro
geosearch geosearchstore get getbit getdel getex getrange getset hdel hello hexists hget hgetall hincrby
hincrbyfloat hkeys hlen hmget hmset hrandfield hscan hset hsetnx hstrlen hvals incr incrby incrbyfloat info keys
lastsave latency|doctor latency|graph latency|histogram latency|history latency|latest latency|reset lcs lindex
linsert llen lmove lmpop lolwut lpop lpos lpush lpushx lrange lrem lset ltrim memory|doctor memory|malloc-stats
memory|purge memory|stats memory|usage mget module|list monitor move mset msetnx multi object|encoding
object|freq object|idletime object|refcount persist pexpire pexpireat pexpiretime pfadd pfcount pfmerge
pfselftest ping psetex psubscribe pttl publish pubsub|channels pubsub|numpat pubsub|numsub pubsub|shardchannels
pubsub|shardnumsub punsubscribe quit randomkey readonly readwrite rename renamenx reset restore restore-asking
role rpop rpoplpush rpush rpushx sadd save scan scard script|debug script|exists script|flush script|kill
script|load sdiff sdiffstore select set setbit setex setnx setrange sinter sintercard sinterstore sismember
slowlog|get slowlog|len slowlog|reset smembers smismember smove sort sort_ro spop spublish srandmember srem
sscan ssubscribe strlen subscribe substr sunion sunionstore sunsubscribe swapdb time touch ttl type unlink
unsubscribe unwatch wait watch xack xadd xautoclaim xclaim xdel xgroup|create xgroup|createconsumer
xgroup|delconsumer xgroup|destroy xgroup|setid xinfo|consumers xinfo|groups xinfo|stream xlen xpending xrange
xread xreadgroup xrevrange xsetid xtrim zadd zcard zcount zdiff zdiffstore zincrby zinter zintercard zinterstore
zlexcount zmpop zmscore zpopmax zpopmin zrandmember zrange zrangebylex zrangebyscore zrangestore zrank zrem
zremrangebylex zremrangebyrank zremrangebyscore zrevrange zrevrangebylex zrevrangebyscore zrevrank zscan zscore
zunion zunionstore
"""
RESERVED, GRANTABLE = frozenset(RESERVED_NAMES.split()), frozenset(GRANTABLE_NAMES.split())


def acl_name(command: str) -> str:
    """Return the name of a command in ACL rules, such as client|list for CLIENT LIST."""
    return command.lower().replace(" ", "|")


def usual_name(command: str) -> str:
    """Return the name of a command in the documentation of Redis, such as CLIENT LIST for client|list."""
    return command.upper().replace("|", " ")


def objection(command: str) -> tuple[str, str] | None:
    """Return why a command cannot be granted, and what to do instead. Return None if it can be granted."""
    name, shown = acl_name(command), usual_name(command)
    if name in GRANTABLE:
        return None
    if name in RESERVED:
        return (
            f"`{shown}` is reserved for the cluster, because it can take over a server or lose data",
            "remove it",
        )
    if subcommands := sorted(usual_name(each) for each in GRANTABLE if each.startswith(f"{name}|")):
        return f"`{shown}` needs a subcommand", f"use one of {', '.join(subcommands)}"
    hint = suggest_similar(shown, map(usual_name, sorted(GRANTABLE)))
    return f"`{shown}` is not a command of Redis 7.0", hint or "name a command without its arguments"
