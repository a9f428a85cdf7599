// Appends numbered lines to one file in HDFS, and prints each number after hsync() has returned.
// Arguments: the file, and a local file whose existence ends the writing. Small blocks keep the NameNode involved.
import java.io.File;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

public class SyncedWriter {
    public static void main(String[] arguments) throws Exception {
        var files = FileSystem.get(new Configuration());
        var path = new Path(arguments[0]);
        try (var file = files.create(path, true, 4096, files.getDefaultReplication(path), 1 << 20)) {
            for (int number = 0; !new File(arguments[1]).exists(); number++) {
                file.writeBytes((number + " ").repeat(10000) + "\n");
                file.hsync();
                System.out.println(number);
                Thread.sleep(200);
            }
        }
        System.out.println("closed");
    }
}
