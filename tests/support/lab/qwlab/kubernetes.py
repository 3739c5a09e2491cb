"""Starts a kube-apiserver over an etcd of its own, and schedulers that elect by the Lease kube-system/kube-scheduler as client-go does."""

import json
import os

from . import ask, conda

PORT, SCHEDULER_PORT = 6443, 10259
TOKEN = "lab-admin"
_VERSION = "1.34.3"


def add_arguments(parser):
    parser.add_argument("--schedulers", type=int, default=0, help="each has its name as its host's, as a Pod does")
    parser.add_argument(
        "--kubeadm",
        action="store_true",
        help="as with kubeadm, schedulers sign their own certificates and /metrics needs a token",
    )
    parser.add_argument("--lease", type=int, default=15, help="the duration of their Lease in seconds")


def prepare(options):
    options.programs = os.path.dirname(conda.program("kubernetes-server", _VERSION, "kube-apiserver"))
    options.kubectl = conda.program("kubernetes-client", _VERSION, "kubectl")


def up(keeper, options):
    certificates = keeper.make_certificates()
    context, pair = ask.tls_context(certificates), certificates["server"]
    tls = [f"--tls-cert-file={pair['cert']}", f"--tls-private-key-file={pair['key']}"]
    (name,) = keeper.fresh_names("apiserver", 1)
    address, directory = keeper.network.add_host(name), keeper.data_folder(name)
    tokens = _write(directory, "tokens.csv", f"{TOKEN},admin,admin,system:masters\n")
    config = _write(
        directory,
        "kubeconfig",
        json.dumps(
            {
                "apiVersion": "v1",
                "kind": "Config",
                "current-context": "lab",
                "clusters": [
                    {
                        "name": "lab",
                        "cluster": {"server": f"https://{address}:{PORT}", "certificate-authority": certificates["ca"]},
                    }
                ],
                "users": [{"name": "admin", "user": {"token": TOKEN}}],
                "contexts": [{"name": "lab", "context": {"cluster": "lab", "user": "admin"}}],
            }
        ),
    )
    _start(keeper, f"{name}-etcd", "program", name, ["etcd", "--data-dir", os.path.join(directory, "etcd")], {})
    _start(
        keeper,
        name,
        "kubernetes",
        name,
        [
            os.path.join(options.programs, "kube-apiserver"),
            "--etcd-servers=http://127.0.0.1:2379",
            f"--advertise-address={address}",
            *tls,
            f"--service-account-key-file={pair['cert']}",
            f"--service-account-signing-key-file={pair['key']}",
            "--service-account-issuer=https://kubernetes.default.svc",
            "--service-cluster-ip-range=10.0.0.0/24",
            "--authorization-mode=RBAC",
            f"--token-auth-file={tokens}",
            "--endpoint-reconciler-type=none",
        ],
        {"port": PORT, "kubeconfig": config, "kubectl": options.kubectl},
    )

    def get(path):
        return ask.get(address, PORT, path, {"Authorization": f"Bearer {TOKEN}"}, context=context)

    role_bindings = "/apis/rbac.authorization.k8s.io/v1/namespaces/kube-system/rolebindings"
    keeper.processes[name].ready = lambda: get(role_bindings)["items"]
    keeper.await_ready(name)
    schedulers = keeper.fresh_names("scheduler", options.schedulers)
    access = [*tls, "--authorization-always-allow-paths=/metrics"]
    if options.kubeadm:
        access = [f"--authentication-kubeconfig={config}", f"--authorization-kubeconfig={config}"]
    for scheduler in schedulers:
        keeper.network.add_host(scheduler)
        _start(
            keeper,
            scheduler,
            "scheduler",
            scheduler,
            [
                "unshare",
                "--uts",
                "sh",
                "-c",
                'hostname "$0" && exec "$@"',
                scheduler,
                os.path.join(options.programs, "kube-scheduler"),
                *access,
                f"--kubeconfig={config}",
                f"--leader-elect-lease-duration={options.lease}s",
                f"--leader-elect-renew-deadline={options.lease * 667}ms",
                f"--leader-elect-retry-period={options.lease * 133}ms",
            ],
            {"port": SCHEDULER_PORT},
        )
    if schedulers:
        keeper.wait(
            lambda: get("/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-scheduler"),
            "a scheduler to lead",
            120,
        )
    return [name, *schedulers]


def _start(keeper, name, system, host, command, facts):
    process = keeper.process(name, system, host, command)
    process.facts = {"address": keeper.network.hosts[host]["address"], **facts}
    keeper.start(process)


def _write(directory, name, text):
    path = os.path.join(directory, name)
    with open(path, "w", encoding="utf-8") as file:
        file.write(text)
    return path
