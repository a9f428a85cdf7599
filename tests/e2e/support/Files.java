// Prints the checksum and the attributes of everything in /data of HDFS. The argument "write" first creates that
// directory, and "change" first changes it.
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Random;
import java.util.TreeMap;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.AclEntry;
import org.apache.hadoop.fs.permission.FsPermission;

public class Files {
    static FileSystem files;

    public static void main(String[] arguments) throws Exception {
        files = FileSystem.get(new Configuration());
        if (arguments[0].equals("write")) {
            files.delete(new Path("/data"), true);
            for (var name : new String[] {"a b", "a+b", "a%20b;c?d", "gr\u00f6\u00dfe", "own/notes"}) {
                write(name, 100, 2);
            }
            write("empty", 0, 2);
            write("single", 3_500_000, 1); // no other DataNode can make up for its blocks
            files.mkdirs(new Path("/data/open"));
            files.setPermission(new Path("/data/open"), new FsPermission((short) 01777));
            files.setOwner(new Path("/data/own"), "analyst", "staff");
            files.modifyAclEntries(new Path("/data/own"), AclEntry.parseAclSpec("default:user:guest:r-x", true));
            files.setPermission(new Path("/data/own/notes"), new FsPermission((short) 0640));
            files.setXAttr(new Path("/data/single"), "user.origin", new byte[] {0, 1, -1});
        } else if (arguments[0].equals("change")) {
            files.delete(new Path("/data/own"), true);
            files.setOwner(new Path("/data/single"), "other", "other");
            files.setXAttr(new Path("/data/a+b"), "user.label", new byte[] {7}); // nothing else shows this change
            write("a b", 200, 2);
            write("later", 10, 2);
        }
        describe(new Path("/data"));
    }

    static void write(String name, int size, int copies) throws Exception {
        var path = new Path("/data/" + name);
        var bytes = new byte[size];
        new Random(name.hashCode()).nextBytes(bytes);
        try (var file = files.create(path, true, 4096, (short) copies, 1 << 20)) {
            file.write(bytes);
        }
        files.setTimes(path, 1_700_000_000_123L + size, -1);
    }

    static void describe(Path path) throws Exception {
        var status = files.getFileStatus(path);
        var line = new TreeMap<String, Object>();
        files.getXAttrs(path).forEach((name, value) -> line.put(name, HexFormat.of().formatHex(value)));
        line.put("acl", files.getAclStatus(path) + " " + status.getPermission());
        if (status.isFile()) {
            try (var file = files.open(path)) {
                line.put("sum", HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(file.readAllBytes())));
            }
            line.put("file", status.getModificationTime() + " " + status.getReplication() + " " + status.getBlockSize());
        }
        System.out.println(path.toUri().getPath() + " " + line);
        if (status.isDirectory()) {
            for (var child : files.listStatus(path)) {
                describe(child.getPath());
            }
        }
    }
}
