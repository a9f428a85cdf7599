<?php
// The application of tests/e2e/test_tune.py. The file /srv/slowness makes a server slower than the others.
$slowness = (int) (@file_get_contents('/srv/slowness') ?: 1);

switch (explode('/', $_SERVER['REQUEST_URI'])[1]) {
    case 'products': // reads random rows, and keeps its connection for a while
        $settings = json_decode(file_get_contents('/etc/cluster/applications/shop/settings.json'), true);
        $login = $settings['databases']['main'];
        $database = mysqli_init();
        $database->ssl_set(null, null, $settings['ca_file'], null, null);
        $database->real_connect($login['hosts'][0], $login['user'], $login['password'], $login['schema'], $login['port'], null, MYSQLI_CLIENT_SSL);
        $ids = implode(',', array_map(fn () => random_int(1, 100000), range(1, 20)));
        $database->query("SELECT MAX(text), SLEEP(0.02) FROM products WHERE id IN ($ids) AND text <> 'private'");
        usleep(150000 * $slowness);
        break;
    case 'contended': // requests that run at the same time slow each other down, as with a contended lock
        $mark = tempnam(sys_get_temp_dir(), 'running');
        usleep(20000 * count(glob(sys_get_temp_dir() . '/running*')) ** 2);
        unlink($mark);
        break;
    case 'compute':
        for ($i = 0, $text = ''; $i < 20000; $i++) {
            $text = md5($text);
        }
        break;
    default:
        usleep(100000);
}
echo gethostname();
