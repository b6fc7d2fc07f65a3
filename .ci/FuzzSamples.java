/** For .ci/fuzz: writes the samples of fuzz tests into files. Arguments: a test class and a folder, any number of times. */
void main(String[] arguments) throws Exception {
    for (int i = 0; i < arguments.length; i += 2) {
        List<?> samples = (List<?>) Class.forName(arguments[i]).getMethod("samples").invoke(null);
        Path folder = Files.createDirectories(Path.of(arguments[i + 1]));
        for (int n = 0; n < samples.size(); n++) {
            Files.write(folder.resolve("%03d".formatted(n)), (byte[]) samples.get(n));
        }
    }
}
