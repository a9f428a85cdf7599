"""Fill the cluster's own index. Unlike an external endpoint, it gets all stored logs that it should keep."""

import time
from collections.abc import Sequence

from cluster_node.base.log_index import TEMPLATE
from cluster_node.logs.shipper.endpoint import NotAcceptedError
from cluster_node.logs.shipper.record import Record
from cluster_node.logs.shipper.shipping import Shipper

DAY = 86400


class IndexShipper(Shipper):
    """Starts again from the oldest file whenever the index template has a new generation."""

    def oldest(self) -> float:
        """Return the time of the oldest record that the index keeps."""
        return time.time() - int(self.settings["keep_days"]) * DAY

    def skip_existing_logs(self) -> None:
        """Skip nothing."""

    def send_batch(self) -> float:
        """Send the next lines, if the index is set up. Return how many seconds to wait before the next batch."""
        try:
            template = self.endpoint.call("GET", TEMPLATE)["index_templates"][0]["index_template"]
            generation = template["_meta"]["generation"]
        except NotAcceptedError as error:
            return self.record_failure(str(error))
        except LookupError:
            return self.record_failure("its index template was replaced; run `cluster up`")
        if generation != self.progress.generation:
            self.say(f"{self.name}: filling the index from the stored logs")
            self.progress.positions, self.progress.until, self.streams = {}, self.oldest(), {}
            self.progress.generation = generation
        return super().send_batch()

    def send(self, records: Sequence[Record]) -> None:
        """Send the records that are not too old for the index."""
        oldest = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(self.oldest()))
        super().send([record for record in records if record.at >= oldest])
