"""What a system supplies to a random installation: its layout, its settings and the damage that it may have."""

import itertools

from support.multi_host.campaign import clusters

DAMAGE = ("dead", "frozen", "isolated", "hidden", "restarted")


class RandomCluster(clusters.Cluster):
    """Comes first among the bases. draw() is pure, so that a seed's plan can be listed without servers."""

    tls = has_write_check = False
    reconnects = False  # whether the client finds the primary anew for each write
    notice_seconds = 3  # for which writes may still succeed after a fatal loss
    outage_seconds = 30  # A longer interruption is an outage, not a failover.
    own_damage = ()  # names of methods that take a member

    @staticmethod
    def draw(chance):
        """The settings. `members` counts the servers in `names`, and `helpers` the rest of processes()."""
        raise NotImplementedError

    def lab_arguments(self):
        raise NotImplementedError

    def install(self, machines, chosen):
        self.folder, self.daemon, self.variables = str(machines.directory), machines.program, {}
        self.machines, self.chosen, self.size = machines, chosen, chosen["members"]
        self.up, self.record_numbers = self.lab_arguments(), itertools.count(1)
        self.start()
        self._member_addresses = {name: self.address(name) for name in self.names}

    def lab(self, *words, skip=None):
        return self.machines.lab(*words)

    def targets(self):
        return [self.settings()]

    def judged_targets(self):
        """The names of the targets whose lines make a promise to this cluster's client."""
        return [self.name]

    def damage(self, kind, name):
        if kind in ("dead", "restarted"):
            self.lab("kill", name)
        elif kind == "frozen":
            self.lab("stop", name)
        elif kind == "isolated":
            self.lab("cut", name)
        elif kind == "hidden":
            self.lab("cut", name, "--from", "monitor")
        else:
            getattr(self, kind)(name)
