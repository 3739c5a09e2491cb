"""The systems that `up` can start. Their modules are loaded on demand, so that the other verbs start quickly."""
import importlib

NAMES = ("cassandra", "chrony", "consul", "elasticsearch", "etcd", "kafka", "kubernetes", "mongodb", "mysql", "nats", "nodes", "opensearch",
         "pacemaker", "postgres", "rabbitmq", "redis", "redis-cluster", "temporal", "zookeeper")


def module(name):
    return importlib.import_module("." + name.replace("-", "_"), __package__)
