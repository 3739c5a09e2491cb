"""The commands that a runbook's blocks may run. A command that is not listed here counts as a change to a cluster."""

import re
from collections.abc import Iterator

_WORD = r"""(?:'[^']*'|"(?:\\.|[^"\\])*"|\$\{[^}]*\}|\\.|>&|[^\s;&|()'"\\])+"""
_QUOTED = r"""(?:'[^']*'|"[^"]*")"""
_SUBSTITUTION = re.compile(r"\$\(([^()]*)\)")
# Keywords, assignments and wrappers that precede the program's name.
_PREFIX = re.compile(
    rf"^(?:(?:if|then|else|fi|do|done|[{{}}]|\w+={_WORD}|timeout \d+|env(?: -u \w+)+|\$ON_NODE|\$ON_PEER)(?: |$))+"
)
_HARMLESS_REDIRECTIONS = {"2>&1", "</dev/null", ">quorumwatch-failure.log", ">side-a.txt", ">side-b.txt"}
# The calls of this function are checked instead of its body.
_QUEUE_FUNCTION = 'queue() { $REDIS_CLI -u "redis://$REDIS_LEADER" -c -n "$REDIS_DB" "$@"; }'
_ZOOKEEPER_STATUS = 'printf srvr | ${ZOOKEEPER_SEND:-curl -sS -m 2} "telnet://$z"'

# These only read, whatever arguments follow.
_WITH_ANY_ARGUMENTS = (
    r"for \w+ in|\[|true|echo|cat|comm|cut|grep|head|tr|uniq -c",
    r"df|dig|findmnt|getent|iostat|ls|ping|ps|uptime|vmstat",
    r"ip (route get|-s link show|neigh show)|nft list|multipathd show|chronyd -Q|\$S_CLIENT|openssl x509 -noout",
    r"quorumwatch (check|check-rules|once)|amtool \S+ silence add",
    r"cockroach node status|crm_mon|pg_isready|temporal workflow describe",
    r"consul (info|members|kv get|operator raft list-peers)",
    r"etcdctl (endpoint (hashkv|health|status)|get|member list)",
    r"kafka-(configs|consumer-groups|log-dirs|topics)\.sh \$KAFKA --(describe|list)",
    r"kafka-(metadata-quorum|transactions)\.sh \$KAFKA (describe|list)|kafka-get-offsets\.sh",
    r"kubectl( -n \S+)? (describe|get|logs)",
    r"nats (consumer|server|stream) (info|ls|report)",
    r"nodetool (describecluster|gossipinfo|info|proxyhistograms|status|tpstats)",
    r"rabbitmqctl (cluster_status|list_\w+)|rabbitmq-queues quorum_status",
    r"rabbitmq-diagnostics (alarms|check_running|memory_breakdown|status)",
    r"(\$REDIS_CLI -u \"[^\"]*\"|queue) (cluster nodes|info|llen|ping|role|slowlog get|type|xinfo|xpending|xrange"
    r"|sentinel (ckquorum|get-master-addr-by-name|masters?|sentinels))",
)
# A further argument could make these write.
_EXACT = (
    r"\$QUORUMWATCH_(LOG|RELOAD)",
    r"(curl|\$CURL|\$ETCD_CURL)( -[insS]+| -m \d+)* \"\$[^\"]*\"",
    r"sort( -[nru]+)?|sed -n '/[^/]*/,/[^/]*/p'|awk 'NR > 1 \{ print \$1 \}'",
    rf"date -u|ip -brief address|ss -[ilntu]+( {_QUOTED})?|journalctl (-k|-u \S+) --since \S+",
    r"chronyc( -h \S+)?( -n)? (sources|tracking)|iscsiadm -m session -P 1|multipath -ll",
    r"corosync-(cfg|quorum)tool -s|crm_attribute --query --name \S+|crm_resource --why --resource \S+",
    r"crm_simulate --live-check|stonith_admin --history \S+",
    r"kafka-console-consumer\.sh( --(bootstrap-server|topic|partition|offset|max-messages) \S+)+",
    r"psql \S+ -Xl",
    r"set -euf?|umask 077|export LC_ALL=C|sort( -u)? -o side-[ab]\.txt side-[ab]\.txt",
    r"\$REDIS_CLI -u \S+ -e -n \S+ \$\{REDIS_READ:---scan\}",
)
_ALLOWED = re.compile("|".join([*(f"(?:{start})(?: .*)?" for start in _WITH_ANY_ARGUMENTS), *_EXACT]))

_SQL_CLIENT = re.compile(
    rf"(?:psql(?: -h)? \S+|\$MYSQL -h \S+ -P \S+(?: --(?:vertical|quick|default-character-set=\w+))*|cqlsh \S+)"
    rf"((?: -[NXAt]*[ce] {_QUOTED})+)"
)
_SQL_CALLS = re.compile(
    r"age|coalesce|count|current_setting|left|max|min|mxid_age|now|pg_(control_\w+|current_wal_lsn|has_role|is_\w+"
    r"|last_wal_\w+|ls_waldir|postmaster_start_time|size_pretty|wal_lsn_diff|walfile_name)"
)
_MONGO_CLIENT = re.compile(r"\$MONGOSH --host \S+ --eval '([^']*)'")
_MONGO_CALLS = re.compile(
    r"conf|currentOp|forEach|getTimestamp|isMaster|map|print|printjson|printReplicationInfo|serverStatus|status"
)


def unlisted_commands(script: str) -> list[str]:
    script = script.replace(_QUEUE_FUNCTION, "").replace(_ZOOKEEPER_STATUS, "true")
    return [" ".join(words) for words in _commands(script) if not _only_reads(words)]


def _commands(script: str) -> Iterator[list[str]]:
    """The words of each simple command, with their quotes."""
    for inner in _SUBSTITUTION.findall(script):
        yield from _commands(inner)
    words: list[str] = []
    for token in re.findall(rf"#.*|{_WORD}|\S|\n", _SUBSTITUTION.sub("$output", script) + "\n"):
        if token in ";&|()\n":
            yield words
            words = []
        elif not token.startswith("#") and token not in _HARMLESS_REDIRECTIONS:
            words.append(token)


def _only_reads(words: list[str]) -> bool:
    command = " ".join(words)
    if re.search(r"`|\$\(", command) or re.search("[<>]", re.sub(_QUOTED, "", command)):
        return False
    command = _PREFIX.sub("", command)
    if sql := _SQL_CLIENT.fullmatch(command):
        return all(_is_query(part) for text in re.findall(_QUOTED, sql[1]) for part in text[1:-1].lower().split(";"))
    if mongo := _MONGO_CLIENT.fullmatch(command):
        return _calls_only(_MONGO_CALLS, mongo[1].replace("adminCommand({listDatabases: 1})", ""))
    return not command or bool(_ALLOWED.fullmatch(command))


def _is_query(statement: str) -> bool:
    statement = re.sub(r"^copy \((.*)\) to stdout$", r"\1", statement)
    return (
        statement.lstrip().startswith(("select ", "show ", "describe "))
        and not re.search(r"\b(into|update)\b|\\", statement)
        and _calls_only(_SQL_CALLS, statement)
    )


def _calls_only(allowed: re.Pattern[str], code: str) -> bool:
    return all(allowed.fullmatch(name) for name in re.findall(r"(\w+|\])\s*\(", code))
