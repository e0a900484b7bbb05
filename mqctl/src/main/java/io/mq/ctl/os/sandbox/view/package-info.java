/**
 * Job: shows a process this machine as it is, and keeps what it writes away from the real files.
 *
 * <p>A {@link io.mq.ctl.os.sandbox.view.View} is a mount namespace in which every mount is an
 * overlay or read-only, except for the places that its {@link io.mq.ctl.os.sandbox.view.ViewSpec}
 * names as writable. {@code ViewPlan} decides what lies where, and {@code Layers} prepares the
 * folders that take the changes. A JVM cannot enter a user namespace, so {@link
 * io.mq.ctl.os.sandbox.view.Views} starts a second one there, the {@code ViewServer}, which only
 * mounts.
 *
 * <p>Unless its {@link io.mq.ctl.os.sandbox.view.NetworkAccess} says otherwise, a view also has a
 * network namespace of its own, and no way to the Unix sockets of this machine.
 *
 * <p>A view keeps a well-meaning program from doing damage. It does not confine a hostile one.
 *
 * <p>A folder that a view replaces, such as the tested one of a crash test, is an opaque directory
 * of the overlay and not a mount of its own. So a file can be renamed into it from a neighbouring
 * folder, as on the real disk.
 *
 * <p>Import rule: the JDK and {@code linux}.
 */
package io.mq.ctl.os.sandbox.view;
