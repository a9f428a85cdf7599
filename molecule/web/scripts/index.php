<?php
// Describes the request as PHP sees it.
usleep((int) ($_GET['sleep'] ?? 0) * 1000000);
header('Content-Type: application/json');
echo json_encode($_SERVER + ['upload_max_filesize' => ini_get('upload_max_filesize')]);
