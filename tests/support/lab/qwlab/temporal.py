"""Starts Temporal's development server, with the namespace default. Workers connect at port 7233."""

from . import ask, conda

PORT = 7243


def add_arguments(parser):
    parser.add_argument(
        "--set", action="append", default=[], metavar="KEY=JSON", help="a value of its dynamic configuration"
    )


def prepare(options):
    options.binary = conda.program("temporalio-cli", "1.7.0", "temporal")


def up(keeper, options):
    (name,) = keeper.fresh_names("temporal", 1)
    address = keeper.network.add_host(name)
    command = [
        "env",
        f"HOME={keeper.data_folder(name)}",
        options.binary,
        "server",
        "start-dev",
        "--headless",
        "--ip",
        "0.0.0.0",
        "--http-port",
        str(PORT),
        "--log-level",
        "warn",
        *(f"--dynamic-config-value={setting}" for setting in options.set),
    ]
    process = keeper.process(name, "temporal", name, command)
    process.facts = {"address": address, "port": PORT}
    process.ready = lambda: ask.get(address, PORT, "/api/v1/namespaces/default/task-queues/any", {})
    keeper.start(process)
    keeper.await_ready(name)
    return [name]
