// Written by cluster. Writes and reads numbered files in HDFS. Arguments: a directory, and a mark for the names.
// Each line of input is "write NUMBER", "read" or "remove". Each answer is one line, which begins with "ok" or "failed".
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

public class Entries {
    public static void main(String[] arguments) throws IOException {
        var files = FileSystem.get(new Configuration());
        var folder = new Path(arguments[0], arguments[1]);
        var input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null; ) {
            try {
                System.out.println("ok " + answer(files, folder, line.split(" ")));
            } catch (IOException error) {
                System.out.println("failed " + error.toString().replaceAll("\\s+", " "));
            }
        }
    }

    static String answer(FileSystem files, Path folder, String[] request) throws IOException {
        var intact = new StringBuilder();
        if (request[0].equals("write")) {
            try (var file = files.create(new Path(folder, request[1]))) {
                file.writeBytes(request[1]);
                file.hsync();
            }
        } else if (request[0].equals("remove")) {
            files.delete(folder.getParent(), true);
        } else if (files.exists(folder)) {
            for (var entry : files.listStatus(folder)) {
                var name = entry.getPath().getName();
                try (var file = files.open(entry.getPath())) {
                    intact.append(new String(file.readAllBytes()).equals(name) ? name + " " : "");
                } catch (IOException error) {
                    System.err.println(error); // the caller notices if it needs this entry
                }
            }
        }
        return intact.toString();
    }
}
