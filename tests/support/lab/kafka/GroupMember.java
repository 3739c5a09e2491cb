// One member of each kind of Kafka 4 group, named after its protocol. A member hangs while DIRECTORY/GROUP exists.
//   java -cp 'JARS/*' GroupMember.java BOOTSTRAP TOPIC DIRECTORY
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;

public record GroupMember(String bootstrap, String topic, Path directory) {
  private static final Duration POLL = Duration.ofMillis(200);

  public static void main(String[] arguments) {
    var member = new GroupMember(arguments[0], arguments[1], Path.of(arguments[2]));
    new Thread(member::consume).start();
    new Thread(member::share).start();
    member.stream();
  }

  private void process(String group) {
    while (Files.exists(directory.resolve(group))) LockSupport.parkNanos(POLL.toNanos());
  }

  private Properties settings(Map<String, String> more) {
    var settings = new Properties();
    settings.put("bootstrap.servers", bootstrap);
    settings.putAll(more);
    return settings;
  }

  private void consume() {
    var settings = settings(Map.of("group.id", "consumer", "group.protocol", "consumer", "client.id", "consumer-client",
                                   "enable.auto.commit", "false"));
    try (var client = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      client.subscribe(List.of(topic));
      while (true) {
        client.poll(POLL).forEach(record -> process("consumer"));
        client.commitSync();
      }
    }
  }

  private void share() {
    var settings = settings(Map.of("group.id", "share"));
    try (var client = new KafkaShareConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      client.subscribe(List.of(topic));
      while (true) client.poll(POLL).forEach(record -> process("share"));
    }
  }

  private void stream() {
    var builder = new StreamsBuilder();
    builder.stream(topic, Consumed.with(Serdes.ByteArray(), Serdes.ByteArray())).foreach((key, value) -> process("streams"));
    new KafkaStreams(builder.build(), settings(Map.of(
        "application.id", "streams", "group.protocol", "streams", "client.id", "streams-client", "commit.interval.ms", "200",
        "state.dir", directory.resolve("state").toString()))).start();
  }
}
