import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.*;
import java.nio.file.*;
import java.util.*;
import java.util.jar.*;
import java.util.zip.*;
import org.objectweb.asm.*;
import org.objectweb.asm.tree.*;

/**
 * Rewrites the classes of one jar or folder. The lines of stdin are either "jar", a path and the name of a nested jar
 * (or nothing), or "classes" and the paths of class files. The argument is the output, which ../archives.ts reads.
 */
final class Rewriter {
  private static final List<String> STANDARD_LIBRARIES = List.of("java/", "jdk/", "sun/", "kotlin/", "scala/");

  private final SortedMap<String, byte[]> files = new TreeMap<>();
  private String mainClass = "";
  private String problem = "";

  public static void main(String[] arguments) throws IOException {
    String[] lines = new String(System.in.readAllBytes(), UTF_8).split("\n", -1);
    Rewriter rewriter = new Rewriter();
    if (lines[0].equals("jar")) rewriter.readJar(lines[1], lines[2]);
    else for (int at = 1; at < lines.length; at++) rewriter.files.put(lines[at], Files.readAllBytes(Path.of(lines[at])));
    try (var out = new DataOutputStream(new BufferedOutputStream(new FileOutputStream(arguments[0])))) {
      rewriter.write(out);
    }
  }

  private void readJar(String path, String nested) throws IOException {
    try (JarFile jar = new JarFile(path, false)) {
      if (!nested.isEmpty()) {
        readNestedJar(jar, nested);
        return;
      }
      for (ZipEntry entry : Collections.list(jar.entries()))
        if (entry.getName().endsWith(".class")) files.put(entry.getName(), jar.getInputStream(entry).readAllBytes());
      Attributes manifest = jar.getManifest() == null ? new Attributes() : jar.getManifest().getMainAttributes();
      // Spring Boot's Main-Class is only its launcher.
      for (String key : List.of("Main-Class", "Start-Class"))
        mainClass = Objects.requireNonNullElse(manifest.getValue(key), mainClass);
    } catch (FileSystemException | FileNotFoundException notAboutTheContent) {
      throw notAboutTheContent;
    } catch (IOException | IllegalArgumentException damaged) {
      problem = "it is not a valid jar";
    }
  }

  private void readNestedJar(JarFile jar, String name) throws IOException {
    if (jar.getEntry(name) == null) throw new ZipException(name);
    var nested = new ZipInputStream(jar.getInputStream(jar.getEntry(name)));
    for (ZipEntry entry; (entry = nested.getNextEntry()) != null; )
      if (entry.getName().endsWith(".class")) files.put(entry.getName(), nested.readAllBytes());
  }

  private void write(DataOutputStream out) throws IOException {
    Synchronization synchronization = new Synchronization();
    Map<String, ClassReader> readers = new LinkedHashMap<>();
    for (byte[] code : files.values())
      try {
        ClassReader reader = new ClassReader(code);
        if (STANDARD_LIBRARIES.stream().anyMatch(reader.getClassName()::startsWith)) continue;
        ClassNode type = new ClassNode();
        reader.accept(type, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
        synchronization.add(type);
        readers.put(hashOf(code), reader);
      } catch (RuntimeException unreadable) {
        problem = "a class is damaged, or its version is too new";
      }
    synchronization.addOverriddenMethods();
    Map<String, Integer> texts = new LinkedHashMap<>(Map.of("", 0));
    for (var entry : readers.entrySet()) {
      Probes.Rewritten rewritten = Probes.rewrite(entry.getValue(), synchronization);
      if (rewritten == null) continue;
      writeText(out, entry.getKey());
      out.writeInt(rewritten.code().length);
      out.write(rewritten.code());
      out.writeInt(rewritten.constantOffset());
      out.writeInt(rewritten.sites().size());
      for (Probes.Site site : rewritten.sites()) {
        out.writeInt(site.kind());
        out.writeInt(site.line());
        for (String text : List.of(site.file(), site.function(), site.remark()))
          out.writeInt(texts.computeIfAbsent(text, it -> texts.size()));
      }
    }
    for (String text : List.of("", mainClass, problem)) writeText(out, text);
    out.writeInt(texts.size());
    for (String text : texts.keySet()) writeText(out, text);
  }

  /** FNV-1a, as in agent.c. */
  private static String hashOf(byte[] code) {
    long hash = 0xcbf29ce484222325L;
    for (byte it : code) hash = (hash ^ (it & 0xff)) * 0x100000001b3L;
    return Long.toHexString(hash);
  }

  private static void writeText(DataOutputStream out, String text) throws IOException {
    byte[] bytes = text.getBytes(UTF_8);
    out.writeInt(bytes.length);
    out.write(bytes);
  }
}
