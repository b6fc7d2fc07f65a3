package io.lockstep.proto.failure;

import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/**
 * Describes why something failed. An exception's message is often not enough: for a missing file it is only the path,
 * and a wrapper's message may omit the cause.
 */
public final class ExceptionMessages {
    private static final int MAX_CAUSES = 8;

    private ExceptionMessages() {}

    /** Returns the failure's message, followed by the messages of its causes that add information. */
    public static String of(Throwable failure) {
        StringBuilder text = new StringBuilder();
        Throwable next = failure;
        for (int depth = 0; next != null && depth < MAX_CAUSES; depth++, next = next.getCause()) {
            String own = own(next);
            // Skip a cause that the wrapper's message already quotes. The quote may lack a leading code such as
            // "UNAVAILABLE: ".
            if (text.indexOf(own.replaceFirst("^[A-Z_]+: ", "")) < 0) {
                text.append(text.isEmpty() ? "" : ": ").append(own);
            }
        }
        return text.toString();
    }

    private static String own(Throwable failure) {
        if (failure instanceof FileSystemException file && file.getReason() == null) {
            return file.getMessage() + ": " + kind(file);
        }
        Throwable cause = failure.getCause();
        String message = failure.getMessage();
        if (cause != null && (message == null || message.equals(cause.toString()))) {
            return "";
        }
        return message == null ? failure.getClass().getSimpleName() : message;
    }

    private static String kind(FileSystemException failure) {
        if (failure instanceof NoSuchFileException) {
            return "no such file or folder";
        }
        if (failure instanceof AccessDeniedException) {
            return "permission denied";
        }
        if (failure instanceof FileAlreadyExistsException) {
            return "a file of this name exists";
        }
        if (failure instanceof NotDirectoryException) {
            return "not a folder";
        }
        if (failure instanceof DirectoryNotEmptyException) {
            return "the folder is not empty";
        }
        return failure instanceof FileSystemLoopException
                ? "too many symbolic links"
                : failure.getClass().getSimpleName();
    }
}
