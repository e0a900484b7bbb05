package io.mq.node.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** Forwards every call to another disk. Subclasses override what they change. */
public abstract class ForwardingDisk implements Disk {

  private final Disk disk;

  protected ForwardingDisk(Disk disk) {
    this.disk = disk;
  }

  /** Returns what {@link #create} and {@link #open} return for a file of the other disk. */
  protected DiskFile wrap(DiskFile file) {
    return file;
  }

  @Override
  public List<String> list() throws IOException {
    return disk.list();
  }

  @Override
  public DiskFile create(String name) throws IOException {
    return wrap(disk.create(name));
  }

  @Override
  public DiskFile open(String name) throws IOException {
    return wrap(disk.open(name));
  }

  @Override
  public void rename(String from, String to) throws IOException {
    disk.rename(from, to);
  }

  @Override
  public void delete(String name) throws IOException {
    disk.delete(name);
  }

  @Override
  public void forceDirectory() throws IOException {
    disk.forceDirectory();
  }

  @Override
  public boolean canCreateFiles() throws IOException {
    return disk.canCreateFiles();
  }

  @Override
  public long usableBytes() throws IOException {
    return disk.usableBytes();
  }

  /** Forwards every call to another file. */
  public abstract static class ForwardingFile implements DiskFile {

    private final DiskFile file;

    protected ForwardingFile(DiskFile file) {
      this.file = file;
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public int read(long position, ByteBuffer target) throws IOException {
      return file.read(position, target);
    }

    @Override
    public void write(long position, List<ByteBuffer> buffers) throws IOException {
      file.write(position, buffers);
    }

    @Override
    public void force() throws IOException {
      file.force();
    }

    @Override
    public void resize(long size) throws IOException {
      file.resize(size);
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
